import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { isProcessRunning } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { makeZombie } from '@krillmanager/testkit/zombie';

function holdsInBash(script: string): boolean {
  // Node's pipes are sockets. At a low SHLVL, bash then takes itself for a remote shell, and reads bashrc.
  const argv = ['--norc', '-euc', `. scripts/lab.d/settings.sh; ${script}`];
  const { status, stderr } = spawnSync('bash', argv, { encoding: 'utf8' });
  expect(stderr).toBe('');
  return status === 0;
}

const quickstartWaitsFor = (pid: number): boolean =>
  holdsInBash(`. scripts/quickstart.d/local.sh; local_state=${temporaryDirectory()}
    echo ${pid} >"$local_state/pid"; ! local_is_settled`);

describe.each([
  ['isProcessRunning', isProcessRunning],
  ['is_process_running', (pid: number) => holdsInBash(`is_process_running ${pid}`)],
  ["the quickstart's wait for its node", quickstartWaitsFor],
])('%s', (_name, isRunning) => {
  test('tells a running process from a reaped one', () => {
    expect(isRunning(process.pid)).toBe(true);
    expect(isRunning(spawnSync('true').pid)).toBe(false);
  });

  test('counts a zombie as exited', async () => {
    await using zombie = await makeZombie();
    expect(isRunning(zombie.pid)).toBe(false);
  });

  test('counts a process as running until its last thread has exited', async () => {
    await using zombie = await makeZombie({ hasLiveThread: true });
    expect(isRunning(zombie.pid)).toBe(true);
  });
});

test('no other code asks only whether a pid exists, which is also true of a zombie', () => {
  const existenceCheck =
    /\.kill\([^,()]+, 0\)|existsSync\(`\/proc\/\$\{[^}]+\}`\)|-[de] "?\/proc\/\$/;
  const files = globSync(['packages/*/src/**/*.ts', 'scripts/*.d/*.{ts,sh}']).filter((file) =>
    existenceCheck.test(readFileSync(file, 'utf8')),
  );
  expect(files.toSorted()).toEqual([
    // Its check runs on a host, where systemd reaps.
    'packages/e2e/src/backup/restore.full.lab.test.ts',
    'packages/host/src/system/is-process-running.ts',
    // It waits until it has reaped its own child.
    'packages/storage/src/volume/volume-lock.test.ts',
  ]);
});
