import { expect, test } from '@jest/globals';
import { hourMs, paths, rootOnly } from '@krillmanager/core';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { pruneRecords } from './prune.ts';
import { tryTasks } from './testing/try-tasks.ts';

test('an upgraded cluster prunes its logs, and keeps replaced files', async () => {
  const local = new FakeHostFiles();
  const files = [
    `${paths.logs}/init-20200101-000000.jsonl`,
    `${paths.brick}/.glusterfs/krillmanager-damaged/a.20200101-000000`,
  ];
  for (const path of files) await local.write(path, '', rootOnly);
  let nowMs = Date.parse('2026-12-01');
  const { look } = tryTasks(pruneRecords, {
    local,
    clock: { now: () => nowMs },
    link: { sharesTime: () => true },
    actions: { removeExpired: async () => undefined },
  });
  const view = { memory: { settings: { defaultsVersion: 4 } } };
  await look(view);
  nowMs += hourMs;
  await look(view);
  expect(files.map((path) => local.exists(path))).toEqual([false, true]);
});

test.each([
  ['has', async () => 'key', false],
  ['lacks', async () => null, true],
  ['has emptied', async () => '', true],
  ['does not answer for', () => Promise.reject(new Error('no quorum')), true],
])('a saved key that the volume %s', async (_name, readKey, isKept) => {
  const local = new FakeHostFiles();
  const copies = [
    'repair.20200101-000000/krill/data/keys/AB12',
    'repair.20200102-000000/krill/data-20191201T000000Z/keys/AB12.~1~',
    'krill_data_keys_AB12.20200101-000000',
    'repair.20200103-000000/krill/data/cas/ca/command-1.json',
  ].map((name) => `${paths.brick}/.glusterfs/krillmanager-damaged/${name}`);
  for (const path of copies) await local.write(path, 'key', rootOnly);
  let nowMs = Date.parse('2026-12-01');
  const { look } = tryTasks(pruneRecords, {
    local,
    files: { read: async (path) => (path === 'krill/data/keys/AB12' ? readKey() : null) },
    clock: { now: () => nowMs },
    link: { sharesTime: () => true },
    actions: { removeExpired: async () => undefined },
  });
  const view = { memory: { settings: { defaultsVersion: 5 } } };
  await look(view);
  nowMs += hourMs;
  await look(view);
  expect(copies.map((path) => local.exists(path))).toEqual([isKept, isKept, isKept, false]);
});
