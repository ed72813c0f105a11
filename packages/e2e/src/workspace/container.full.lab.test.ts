// A container's first process often reaps no orphans, so they stay as zombies. A subreaper that
// never waits has the same effect (prctl(2)), and needs neither root nor a namespace.
import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { runProgram } from '@krillmanager/testkit/run-program';

/** Runs its arguments, and then prints whether it has a zombie. */
const subreaper = `
import ctypes, os, subprocess, sys
PR_SET_CHILD_SUBREAPER = 36
assert ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) == 0
code = subprocess.call(sys.argv[1:])
print('has zombies:', os.waitpid(-1, os.WNOHANG)[0] > 0)
sys.exit(code)`;

const timeoutMs = 10 * minuteMs;
jest.setTimeout(timeoutMs);

test("the tests that kill Krill's supervisor pass where orphans stay zombies", async () => {
  const files = ['supervise', 'supervise.refusal', 'watch/watch-krill', 'export/export-socket'].map(
    (name) => `packages/supervisor/src/${name}.test.ts`,
  );
  const command = [process.execPath, 'node_modules/jest/bin/jest.js', '--forceExit'];
  const { code, stdout, stderr } = await runProgram(
    'python3',
    ['-c', subreaper, ...command, `--maxWorkers=${files.length}`, '--runTestsByPath', ...files],
    { env: { ...process.env, KRILLMANAGER_LAB: '0' }, timeoutMs },
  );
  expect(stderr).toContain(`Test Suites: ${files.length} passed`);
  expect(stdout).toContain('has zombies: True');
  expect(code).toBe(0);
});
