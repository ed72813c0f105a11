import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { oldKrillData } from '@krillmanager/testkit/old-krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { byVersion, lowerKrillVersion, readKrillVersion } from './version.ts';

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

test('only the data of 0.16.2 is lowered, and only for 0.16.1', async () => {
  const directory = temporaryDirectory();
  execFileSync('tar', ['-xf', oldKrillData('0.16.2'), '-C', directory]);
  const data = `${directory}/data`;
  const lower = (krillVersion: string, reader: string) =>
    lowerKrillVersion({ data, krillVersion }, reader);
  expect([await lower('0.16.3', '0.16.1'), await lower('0.16.2', '0.16.0')]).toEqual([
    '0.16.3',
    '0.16.2',
  ]);
  expect(await readKrillVersion(data)).toBe('0.16.2');
  expect([await lower('0.16.2', '0.16.1'), await readKrillVersion(data)]).toEqual([
    '0.16.1',
    '0.16.1',
  ]);
});
