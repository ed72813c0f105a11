import { expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { activeBars, type Bars, mergeBars, noBars } from './bars.ts';

const [a, b, c, d] = [1, 2, 3, 4].map((host) => parseIp(`10.0.0.${host}`)) as [Ip, Ip, Ip, Ip];
const bars = (number: number, barredNodes: Ip[], endedNodes: Ip[] = []): Bars => ({
  number,
  barredNodes,
  endedNodes,
});

test.each<readonly [string, Bars, Bars, Ip, readonly Ip[]]>([
  ['takes a newer generation', noBars, bars(1, [c]), b, [c]],
  ['ignores an older one', bars(2, [c]), bars(1, [d]), b, [c]],
  ['learns that a bar has ended', bars(1, [c]), bars(1, [c], [c]), b, []],
  ['does not take an ended bar up again', bars(1, [c], [c]), bars(1, [c]), b, []],
  ['does not end a new bar by the end of an old one', bars(2, [c]), bars(1, [c], [c]), b, [c]],
  ['ignores a generation of a barred node', bars(1, [c]), bars(5, [a]), c, [c]],
  ['lets a barred node end only its own bar', bars(1, [c, d]), bars(1, [c, d], [c, d]), c, [d]],
  ['accepts its own bar, if both have begun a generation', bars(1, [c]), bars(1, [a]), b, [a]],
])('a node %s', (_what, ours, theirs, sender, expected) => {
  expect(activeBars(mergeBars(ours, theirs, sender, a))).toEqual(expected);
});
