import { expect, test } from '@jest/globals';
import { type LockAttempt, systemClock, thisHolder } from '@krillmanager/host';
import { makeZombie } from '@krillmanager/testkit/zombie';
import type { CommandMachine } from './machine.ts';
import { takeLocalLock } from './take-lock.ts';

/** The lock names that process at the first attempt, and is free at the second. */
function takeAfter(pid: number) {
  const attempts: LockAttempt[] = [
    { held: false, holder: { ...thisHolder('init'), pid } },
    { held: true, release: async () => undefined },
  ];
  const localLock = (_command: string) => ({ tryLock: async () => attempts.shift() });
  return takeLocalLock('restore', { clock: systemClock, localLock } as CommandMachine);
}

test('a command waits for the lock of a killed command that is still a zombie', async () => {
  await using zombie = await makeZombie();
  expect(await takeAfter(zombie.pid)).toMatchObject({ held: true });
});

test('a command does not wait for the lock of a running command', async () => {
  await expect(takeAfter(process.pid)).rejects.toMatchObject({ exitCode: 4 });
});
