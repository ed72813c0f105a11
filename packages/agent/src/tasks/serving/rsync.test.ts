import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import type { ClusterSettings } from '@krillmanager/core';
import { servedBelow } from '@krillmanager/host';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { settled } from '../../reconcile/testing/settled-node.ts';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkRsyncConnections, checkRsyncTree } from './rsync.ts';

const session = '1f6c2a9e-0f1b-4c57-9a52-000000000001';
let publish: string;
let nowMs: number;
let watch: ReturnType<typeof tryTasks>;
beforeEach(() => {
  publish = temporaryDirectory();
  nowMs = 0;
  watch = tryTasks(checkRsyncTree, { monotonicMs: () => nowMs, served: servedBelow(publish) });
});

function offer(rrdp: number, rsync: number, files: readonly string[] = ['ca']): void {
  mkdirSync(join(publish, 'rrdp'), { recursive: true });
  const tag = `<notification version="1" session_id="${session}" serial="${rrdp}">`;
  writeFileSync(join(publish, 'rrdp/notification.xml'), tag);
  const tree = `session_${session}_serial_${rsync}`;
  for (const name of files) mkdirSync(join(publish, 'rsync', tree, name), { recursive: true });
  mkdirSync(join(publish, 'rsync'), { recursive: true });
  rmSync(join(publish, 'rsync/current'), { force: true });
  symlinkSync(tree, join(publish, 'rsync/current'));
}

test.each<[string, () => void, number, string | null, string | null]>([
  ['nothing is served', () => undefined, 0, null, null],
  ['both are the same', () => offer(5, 5), 500, null, null],
  ['rsync is a moment behind', () => offer(6, 5), 30, 'get serial 5, 30 s behind', null],
  ['rsync stays behind', () => offer(6, 5), 120, null, 'get serial 5, 120 s behind'],
  ['the tree is empty', () => offer(5, 5, []), 0, null, 'get nothing'],
])('when %s', async (_what, prepare, seconds, note, problem) => {
  prepare();
  await watch.poll();
  nowMs = seconds * 1000;
  await watch.poll();
  expect(watch.notes.join()).toContain(note ?? '');
  expect(watch.notes.length === 0).toBe(note === null);
  expect(problemIn(watch) ?? '').toContain(problem ?? '');
  expect(problemIn(watch) === null).toBe(problem === null);
});

test('the note names no serial of RRDP, because `status` may show a later one above it', async () => {
  offer(8, 7);
  await watch.poll();
  offer(9, 7);
  nowMs = 20_000;
  await watch.poll();
  expect(watch.notes).toEqual([
    'rsync clients get serial 7, 20 s behind RRDP: rsync follows at most twice a minute',
  ]);
});

test('an empty repository is not a problem', async () => {
  offer(1, 1, []);
  const snapshot = '<snapshot version="1"/>';
  mkdirSync(join(publish, 'rrdp', session, '1/a'), { recursive: true });
  writeFileSync(join(publish, 'rrdp', session, '1/a/snapshot.xml'), snapshot);
  const uri = `https://rrdp.example/rrdp/${session}/1/a/snapshot.xml`;
  const notification = `<notification version="1" session_id="${session}" serial="1"><snapshot uri="${uri}"/>`;
  writeFileSync(join(publish, 'rrdp/notification.xml'), notification);
  await watch.poll();
  expect(problemIn(watch)).toBeNull();
});

test('a repository that changes all the time is not a problem while rsync follows', async () => {
  for (let serial = 5; serial < 600; serial += 30, nowMs += 30_000) {
    offer(serial + 29, serial);
    await watch.poll();
    expect(problemIn(watch)).toBeNull();
  }
});

const settings = {
  ...settled.localState.settings,
  rsync: { maxConnections: 200 },
} as ClusterSettings;
const view = { localState: { ...settled.localState, settings } };

test.each<[string, readonly number[], boolean]>([
  ['has room', [199, 199], false],
  ['is full for a moment', [200, 20], false],
  ['was full', [200, 200, 20], false],
  ['is full', [200, 230], true],
])('an rsyncd that %s', async (_what, counts, isProblem) => {
  let nowMs = 0;
  let count = 0;
  const places = tryTasks(checkRsyncConnections, {
    monotonicMs: () => nowMs,
    network: { countConnections: async () => count },
  });
  for (count of counts) {
    await places.poll(view);
    nowMs += 30_000;
  }
  expect(problemIn(places) !== null).toBe(isProblem);
});
