import { expect, test } from '@jest/globals';
import { slotMs } from '../../status/history.ts';
import { serialPlots } from './serial-plot.ts';
import { first, historyOf, nowMs, second } from './testing/example-cluster.ts';

const now = Math.floor(nowMs / slotMs);
const plots = (...serials: readonly (readonly [minutesAgo: number, serial: number])[][]) => [
  ...serialPlots(
    new Map(
      serials.map((points, at) => [
        at === 0 ? first : second,
        {
          ...historyOf([]),
          serials: points.map(([ago, serial]) => [now - ago / 10, serial] as const),
        },
      ]),
    ),
    nowMs,
  ).values(),
];

test('all nodes have the same scale, and the newest serial is at the right', () => {
  const ahead = [
    [10, 100],
    [0, 200],
  ] as const;
  expect(
    plots(
      [...ahead],
      [
        [10, 100],
        [0, 150],
      ],
    ),
  ).toEqual(['M0 20h0L143 0', 'M0 20h0L143 10']);
});

test('the line is broken where a node was off, and at a new session', () => {
  expect(
    plots([
      [40, 8],
      [30, 8],
      [10, 8],
      [0, 4],
    ]),
  ).toEqual(['M0 0h0L35.8 0M107.3 0h0M143 20h0']);
});

test('what is older than a day is not shown, and a node without serials has no line', () => {
  expect(plots([[1440, 1]])).toEqual(['']);
});

test('a short history fills the width, and a single moment has no line', () => {
  expect(
    plots([
      [20, 1],
      [10, 9],
      [0, 9],
    ]),
  ).toEqual(['M0 20h0L71.5 0L143 0']);
  expect(plots([[0, 1]])).toEqual(['']);
});
