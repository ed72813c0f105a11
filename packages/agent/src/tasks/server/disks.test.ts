import { expect, test } from '@jest/globals';
import type { DiskRoom } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkDisks } from './disks.ts';

const disk = (path: string, change: Partial<DiskRoom> = {}): DiskRoom => ({
  path,
  freeBytes: 50,
  totalBytes: 100,
  freeInodes: 50,
  totalInodes: 100,
  ...change,
});

/** The agent of a machine with these disks, one list for each look. */
function watching(polls: readonly (readonly DiskRoom[])[], docker: () => Promise<object>) {
  let nowMs = 1_000_000;
  const asked: (readonly string[])[] = [];
  const containers = { info: docker } as unknown as Machine['containers'];
  const clock = { now: () => nowMs, sleep: async () => undefined };
  const diskFacts = async (directories: readonly string[]) => {
    asked.push(directories);
    return polls[asked.length - 1] ?? [];
  };
  const watch = tryTasks(checkDisks, { containers, clock, server: { diskFacts } });
  const pollAfter = async (ms: number) => {
    nowMs += ms;
    await watch.poll();
    return problemIn(watch);
  };
  return { pollAfter, asked };
}

const nearly = (path: string, percent: number, what: string): string =>
  `the disk of ${path} is nearly full, ${percent} % of its ${what} are free; free disk space there [disk-full]`;

test.each<[what: string, disks: readonly DiskRoom[], problem: string | null]>([
  ['have room', [disk('/a', { freeBytes: 3 }), disk('/b', { freeInodes: 3 })], null],
  ['have no fixed number of inodes', [disk('/a', { freeInodes: 0, totalInodes: 0 })], null],
  ['lack bytes', [disk('/a'), disk('/b', { freeBytes: 2.9 })], nearly('/b', 2, 'bytes')],
  ['lack inodes', [disk('/a', { freeInodes: 0 })], nearly('/a', 0, 'inodes')],
  [
    'lack both',
    [disk('/a', { freeInodes: 1 }), disk('/b', { freeBytes: 0 })],
    `${nearly('/a', 1, 'inodes')}\n${nearly('/b', 0, 'bytes')}`,
  ],
])('the agent looks at disks that %s', async (_what, disks, problem) => {
  const { pollAfter } = watching([disks], async () => ({ rootDir: '/docker' }));
  expect(await pollAfter(0)).toBe(problem);
});

test('it looks every half minute, and asks Docker for its directory until it knows it', async () => {
  const answers = [() => Promise.reject(new Error('silent')), async () => ({ rootDir: '/docker' })];
  const full = [disk('/a', { freeBytes: 0 })];
  const { pollAfter, asked } = watching([full, full, []], async () => answers.shift()?.() ?? {});
  const seen: unknown[] = [];
  for (const ms of [0, 29_999, 1, 30_000]) seen.push(await pollAfter(ms));
  const problem = nearly('/a', 0, 'bytes');
  expect(seen).toEqual([problem, problem, problem, null]);
  expect(asked.map((directories) => directories.includes('/docker'))).toEqual([false, true, true]);
});
