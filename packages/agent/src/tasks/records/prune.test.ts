import { expect, test } from '@jest/globals';
import { hourMs, paths, rootOnly } from '@krillmanager/core';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { keyStore } from '@krillmanager/storage/keys/key-store';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { tryTasks } from '../testing/try-tasks.ts';
import { pruneRecords } from './prune.ts';

test('an upgraded cluster prunes its logs, and keeps replaced files', async () => {
  const local = new FakeHostFiles();
  const files = [
    `${paths.logs}/init-20200101-000000.jsonl`,
    `${paths.brick}/.glusterfs/krillmanager-damaged/a.20200101-000000`,
  ];
  for (const path of files) await local.write(path, '', rootOnly);
  let nowMs = Date.parse('2026-12-01');
  const { poll } = tryTasks(pruneRecords, {
    local,
    clock: { now: () => nowMs },
    link: { sharesTime: () => true },
    actions: { removeExpired: async () => undefined },
  });
  const view = { localState: { settings: { defaultsVersion: 4 } } };
  await poll(view);
  nowMs += hourMs;
  await poll(view);
  expect(files.map((path) => local.exists(path))).toEqual([false, true]);
});

test.each([
  ['is in the key store before it is pruned', true],
  ['stays if the key store cannot take it', false],
])('a saved key %s', async (_name, canStore) => {
  const [local, storeDisk, { id, text }] = [new FakeHostFiles(), new FakeHostFiles(), newKey()];
  const copy = `${paths.brick}/.glusterfs/krillmanager-damaged/repair.20200101-000000/krill/data/keys/${id}`;
  await local.write(copy, text, rootOnly);
  if (!canStore) storeDisk.write = () => Promise.reject(new Error('ENOSPC'));
  const store = keyStore(storeDisk, 'cluster');
  let nowMs = Date.parse('2026-12-01');
  const { poll } = tryTasks(pruneRecords, {
    local,
    keys: {
      openStore: async () => store,
      brickFiles: {
        list: (path) => local.list(`${paths.brick}/${path}`),
        read: (path) => local.read(`${paths.brick}/${path}`),
      },
    },
    clock: { now: () => nowMs },
    link: { sharesTime: () => true },
    actions: { removeExpired: async () => undefined },
  });
  const view = { localState: { settings: { defaultsVersion: 5 } } };
  await poll(view);
  nowMs += hourMs;
  await poll(view);
  expect([await store.read(id), await local.read(copy)]).toEqual(
    canStore ? [text, null] : [null, text],
  );
});
