import { expect, test } from '@jest/globals';
import { type HealthReport, parseIp } from '@krillmanager/core';
import { areBricksInSync } from './bricks-in-sync.ts';

const [self, second, third] = [parseIp('10.0.0.1'), parseIp('10.0.0.2'), parseIp('10.0.0.3')];
const healthy = { complete: true, aheadOf: [], runs: true, strain: 0 };

test.each<[string, HealthReport['brick'] | undefined, boolean]>([
  ['is healthy', healthy, true],
  ['has changes that this one lacks', { ...healthy, aheadOf: [self] }, false],
  ['cannot read its marks', { ...healthy, aheadOf: null }, false],
  ['does not run', { ...healthy, runs: false }, false],
  ['answers late', { ...healthy, strain: 1 }, false],
  ['has no current report', undefined, false],
])('whether the bricks are in sync if another one %s', (_, brick, isInSync) => {
  const brickOf = (node: string) => (node === third ? brick : healthy);
  expect(areBricksInSync(self, [self, second, third], brickOf)).toBe(isInSync);
});

test('a node without a brick learns of no change', () => {
  expect(areBricksInSync(self, [second, third], () => healthy)).toBe(false);
  expect(areBricksInSync(self, null, () => healthy)).toBe(false);
});
