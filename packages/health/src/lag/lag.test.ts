import { expect, test } from '@jest/globals';
import { lagTracker, majorityOfCluster, majorityOfReported } from './lag.ts';

const at = (serial: number, session = 's') => ({ session, serial });
type Poll = readonly [
  second: number,
  own: number,
  others: readonly number[],
  behindFor: number | null,
];

test.each<[string, readonly Poll[]]>([
  ['all serve the same', [[0, 5, [5, 5], null]]],
  ['the others are behind, too', [[0, 5, [5, 4], null]]],
  ['no other answers', [[0, 5, [], null]]],
  [
    'it stays where it is',
    [
      [0, 5, [6, 5], 0],
      [30, 5, [40, 40], 30],
    ],
  ],
  [
    'it is always a moment behind',
    [
      [0, 5, [6, 6], 0],
      [10, 8, [9, 9], 0],
      [20, 8, [20, 20], 10],
    ],
  ],
  [
    'it has caught up, and is behind again',
    [
      [0, 5, [6, 6], 0],
      [10, 6, [6, 6], null],
      [20, 6, [7, 7], 0],
    ],
  ],
])('a node is behind when %s', (_what, polls) => {
  const tracker = lagTracker();
  for (const [second, own, others, behindFor] of polls) {
    const serving = others.map((serial) => at(serial));
    const lag = tracker(at(own), serving, { rule: majorityOfCluster(3), nowMs: second * 1000 });
    expect(lag && lag.forMs / 1000).toEqual(behindFor);
  }
});

test.each([
  ['a majority has another', ['new', 'new'], true],
  ['one node has another', ['new'], false],
  ['one node has another, one has ours', ['new', 's'], false],
])('sessions have no order: when %s, this node is behind: %p', (_what, others, isBehind) => {
  const serving = others.map((session) => at(1, session));
  const lag = lagTracker()(at(5), serving, { rule: majorityOfCluster(3), nowMs: 0 });
  expect(lag !== null).toBe(isBehind);
});

test.each([
  [['new'], false, true],
  [['new', 'new'], true, true],
  [['new', 'newer'], false, false],
])('sessions %j of three nodes: behind for status %p, for step aside %p', (others, ...verdicts) => {
  const serving = others.map((session) => at(1, session));
  const lags = [majorityOfCluster(3), majorityOfReported].map((rule) =>
    lagTracker()(at(5), serving, { rule, nowMs: 0 }),
  );
  expect(lags.map((lag) => lag !== null)).toEqual(verdicts);
});

test('a node that has nothing yet is not behind', () => {
  expect(lagTracker()(null, [at(1)], { rule: majorityOfCluster(3), nowMs: 0 })).toBeNull();
});
