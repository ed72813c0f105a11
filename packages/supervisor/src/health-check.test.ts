import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { krillHealthCheck } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';

/** @returns a function that runs one check, in which Krill answers so many times, and tells what it did */
function container() {
  const directory = temporaryDirectory();
  const program = (name: string, text: string) =>
    writeFileSync(join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  program('sleep', 'echo "$1"');
  program('krillc', 'echo ask; n=$(cat answers); echo $((n - 1)) >answers; test "$n" -gt 0');
  return (answers: number) => {
    writeFileSync(join(directory, 'answers'), String(answers));
    const { stdout, status } = spawnSync('sh', ['-c', krillHealthCheck.replaceAll('/tmp/', './')], {
      cwd: directory,
      env: { PATH: `${directory}:/usr/bin:/bin` },
      encoding: 'utf8',
    });
    return `${stdout.replaceAll('\n', ' ')}exit ${status}`;
  };
}

test("Docker's check of Krill is long only after a success, and ends at the first failure", () => {
  const check = container();
  expect(check(0)).toBe('ask exit 1');
  expect(check(99)).toBe('4 ask exit 0');
  expect(check(99)).toBe(`4 ${'ask 5 '.repeat(11)}ask exit 0`);
  expect(check(2)).toBe('4 ask 5 ask 5 ask exit 1');
  expect(check(0)).toBe('4 ask exit 1');
});
