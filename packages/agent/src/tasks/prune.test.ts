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
