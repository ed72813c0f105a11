import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../packages/testkit/src/temporary-directory.ts';

let directory: string;

beforeEach(() => {
  directory = temporaryDirectory();
});

/** Jest's result for a file. Each test has passed, was skipped, or has failed with this message. */
function file(name: string, ...tests: readonly string[]) {
  const assertionResults = tests.map((end, at) => ({
    fullName: `${name} ${at}`,
    status: ['passed', 'pending'].includes(end) ? end : 'failed',
    failureMessages: [end],
  }));
  const isBad = assertionResults.some(({ status }) => status === 'failed');
  return { name, status: isBad ? 'failed' : 'passed', assertionResults };
}

/** Counts suites, each with its first results and those of a second run. Null: that run dies. */
function count(...suites: readonly (readonly [first: object[] | null, again?: object[] | null])[]) {
  const lines = suites.map((runs, at) => {
    const [first, again] = ['first', 'again'].map((name) => join(directory, `${at}.${name}`));
    for (const [path, testResults] of [
      [first, runs[0]],
      [again, runs[1]],
    ] as const) {
      if (testResults) writeFileSync(path ?? '', JSON.stringify({ testResults }));
    }
    return `again() { cp ${again} "$1" 2>/dev/null; }; count_or_repeat s${at} ${first} again`;
  });
  const script = `say() { :; }; . ${import.meta.dirname}/count.sh; ${lines.join('; ')}; report`;
  const { status, stdout } = spawnSync('bash', ['-uc', script], { encoding: 'utf8' });
  return { status, lines: stdout.trim().split('\n') };
}

const late = 'Error: not within 1000 ms: h2 is behind';

test('a file runs again after a missed deadline, and its test is named', () => {
  const first = [file('a', 'passed', late), file('b', 'passed', 'pending')];
  expect(count([first, [file('a', 'passed', 'passed')]])).toEqual({
    status: 0,
    lines: [
      '! skipped: s0: b 1',
      '! repeated after a missed deadline: s0: a 1',
      '3 passed, 0 failed',
    ],
  });
});

test('a wrong result is never repeated, also beside a missed deadline', () => {
  const { status, lines } = count([[file('a', 'Expected: 1', late)], [file('a', 'passed')]]);
  expect([status, lines.at(-1)]).toEqual([1, '0 passed, 2 failed']);
});

test('a second run that dies has failed, whatever the one before it did', () => {
  const { status, lines } = count(
    [[file('a', late)], [file('a', 'passed')]],
    [[file('b', late)], null],
  );
  expect(status).toBe(1);
  expect(lines.slice(-2)).toEqual([
    '✗ s1, again: Jest has exited without results',
    '1 passed, 1 failed',
  ]);
});

test.each([
  ['without results', null],
  ['whose file fails outside its tests', [{ ...file('a', 'passed'), status: 'failed' }]],
])('a suite %s has failed', (_, results) => {
  expect(count([results]).status).toBe(1);
});
