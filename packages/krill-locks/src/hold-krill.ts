/**
 * Lets a command work on Krill's data while Krill is stopped. Krill runs only while its supervisor
 * holds two locks on the shared volume. So no Krill can start on any node while the command holds
 * them. The command gives them up by the same rule as the supervisor.
 */

import { krillLockFiles, onVolume, paths, UserError, waitAWhile } from '@krillmanager/core';
import { abortAfter, systemClock, viewWithoutLinks } from '@krillmanager/host';
import { keepLocks, type LockKeeper, majorityReader } from './lock-keeper.ts';
import { majorityFileIn } from './majority.ts';
import { acquireEveryMs, unreachableMs } from './timing.ts';
import { TwoLocks } from './two-locks.ts';

/**
 * Acquires Krill's locks, and keeps renewing them until the caller releases them.
 * @param timeoutMs how long to wait for a stopping Krill to release them
 */
export async function holdKrill(
  timeoutMs = 0,
  volume: string = paths.volume,
  majorityFile = majorityFileIn(paths.heartbeats),
): Promise<LockKeeper> {
  // flock(1) would follow a symlink and create its target, so use a mount that follows none.
  const guardDirectory = `${await viewWithoutLinks(volume)}/${onVolume.krillGuard}`;
  const tryAcquire = () => {
    const timeout = abortAfter(unreachableMs, 'the volume does not answer');
    return TwoLocks.tryAcquire(krillLockFiles(guardDirectory), timeout);
  };
  let locks = await tryAcquire();
  const retry = async (): Promise<boolean> => {
    locks = await tryAcquire();
    return locks.held;
  };
  if (!locks.held)
    await waitAWhile(retry, { clock: systemClock, timeoutMs, everyMs: acquireEveryMs });
  if (locks.held) return keepLocks(locks, majorityReader(majorityFile));
  const isTaken = locks.why === 'taken';
  throw new UserError(
    isTaken ? "a Krill that does not answer holds Krill's locks" : `no locks: ${locks.detail}`,
    { hint: 'see "krillmanager status", and run the command again' },
  );
}
