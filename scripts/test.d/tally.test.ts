import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../packages/testkit/src/temporary-directory.ts';
import { readTally, report } from './tally.ts';

function reportOf(text: string): string {
  const file = join(temporaryDirectory(), 'results.json');
  writeFileSync(file, text);
  return report(readTally('s', file));
}

const results = (status: string, ...tests: readonly string[]): string => {
  const assertionResults = tests.map((each) => ({ fullName: `is ${each}`, status: each }));
  return JSON.stringify({ testResults: [{ name: 'a', status, message: 'why', assertionResults }] });
};

test('skipped tests are named, and are not counted', () => {
  expect(reportOf(results('passed', 'passed', 'pending'))).toBe(
    '! skipped: s: is pending\n1 passed, 0 failed',
  );
});

test.each([
  ['that is cut off', '{"testRes', '✗ s: Jest has exited without results\n0 passed, 1 failed'],
  [
    'without files',
    '{"testResults":[]}',
    '✗ s: Jest has exited without results\n0 passed, 1 failed',
  ],
  [
    'whose file fails outside its tests',
    results('failed', 'passed'),
    '✗ s: a: why\n1 passed, 1 failed',
  ],
  [
    'that skips all',
    results('passed', 'pending'),
    '! skipped: s: is pending\n✗ s: no test has run\n0 passed, 1 failed',
  ],
])('a suite %s has failed', (_, text, output) => {
  expect(reportOf(text)).toBe(output);
});
