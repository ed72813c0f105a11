import { expect, test } from '@jest/globals';
import { byVersion } from './version.ts';

test('a prerelease comes before its release', () => {
  const sorted = [
    '0.9.6',
    '0.14',
    '0.14.0',
    '0.16.1',
    '0.17.0-dev',
    '0.17.0-rc2',
    '0.17.0-rc10',
    '0.17.0',
  ];
  expect(sorted.toReversed().toSorted(byVersion)).toEqual(sorted);
});
