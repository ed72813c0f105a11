import { expect, test } from '@jest/globals';
import { parseIp, paths } from '@krillmanager/core';
import { confirmationFor } from './leave-steps.ts';

test.each([
  ['has a copy of the volume hears that it stays', true],
  ['has none hears of none', false],
])('a server that %s', (_what, hasBrick) => {
  const { warnings } = confirmationFor(
    parseIp('10.0.0.4'),
    { leaves: true, explanation: 'it leaves the pool' },
    hasBrick,
  );
  expect(warnings.some((line) => line.includes(paths.brick))).toBe(hasBrick);
  expect(warnings).toContain('it leaves the pool');
});
