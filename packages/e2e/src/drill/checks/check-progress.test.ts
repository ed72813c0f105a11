import { expect, test } from '@jest/globals';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Entry, Happening } from '../history.ts';
import { checkHistory } from './check-history.ts';

/** Changes take 2 or 3 s before a fault on h1. Then they take these seconds, one after the other. */
function roundOf(waits: readonly number[], leader: LabHost = 'h2', before = [2, 2, 3]): Entry[] {
  let atMs = 0;
  const timed = (seconds: number): Entry => {
    const beganMs = atMs;
    atMs += Math.min(seconds, 120) * 1000;
    return { kind: 'timed', beganMs, atMs, isServed: Number.isFinite(seconds) };
  };
  const fault = { fault: 'f', hosts: ['h1'] } as const;
  return [
    ...before.map(timed),
    { kind: 'struck', ...fault, leader, atMs },
    ...waits.map(timed),
    { kind: 'repaired', ...fault, atMs },
  ];
}

const check = (...rounds: readonly Entry[][]): string =>
  checkHistory(rounds.flat())
    .map(({ what }) => what)
    .join();

test.each<readonly [string, readonly number[], LabHost?]>([
  ['', [45, 15, 6, 6, 9], 'h2'],
  ['', [60, 2], 'h1'],
  ['during f, a change took 46.0 s, and may take 45.0 s', [46, 2], 'h2'],
  ['during f, a change took 61.0 s, and may take 60.0 s', [61, 2], 'h1'],
  ['during f, a change took for ever, and may take 45.0 s', [Number.POSITIVE_INFINITY], 'h2'],
  ['after a minute of f, the median change took 7.0 s, and 2.0 s without it', [30, 30, 7], 'h2'],
  [
    'after a minute of f, the slowest change took 10.0 s, and 3.0 s without it',
    [30, 30, 2, 2, 10],
    'h2',
  ],
])('rule 7 says "%s" of %j', (words, waits, leader) => {
  expect(check(roundOf(waits, leader))).toBe(words);
});

test.each([
  ['', 9],
  ['after a minute of f, the slowest change took 10.0 s, and 3.0 s without it', 10],
])('rule 7 remembers the slowest change of an earlier round, and says "%s"', (words, seconds) => {
  expect(check(roundOf([2]), roundOf([30, 30, 2, 2, seconds], 'h2', [2, 2, 2]))).toBe(words);
});

const struck: Happening = { kind: 'struck', fault: 'f', hosts: ['h1'] };
const shutOut = (part: string, ...hosts: LabHost[]): Happening => ({
  kind: 'shut-out',
  part,
  hosts,
});

test.each<readonly [string, number, readonly Happening[]]>([
  ['the node that was struck', 0, [struck, shutOut('node', 'h1')]],
  ['one of its links', 0, [struck, shutOut('link', 'h1', 'h2')]],
  ['another node', 1, [struck, shutOut('node', 'h2')]],
  ['another link', 1, [struck, shutOut('link', 'h2', 'h3')]],
  [
    'a node of the round before',
    1,
    [struck, { kind: 'settled', problems: [] }, shutOut('brick', 'h1')],
  ],
])('shutting out %s breaks %i rules', (_what, count, history) => {
  expect(checkHistory(history.map((each) => ({ ...each, atMs: 0 })))).toHaveLength(count);
});
