import { onVolume, paths, UserError, waitAWhile } from '@krillmanager/core';
import { systemClock, viewWithoutLinks } from '@krillmanager/host';
import { abortAfter } from './abortable.ts';
import { keepLocks, type LockKeeper } from './lock-keeper.ts';
import { acquireEveryMs, unreachableMs } from './policy.ts';
import { TwoLocks } from './two-locks.ts';

/**
 * Takes the locks of a Krill that does not run, so that none starts.
 * @param timeoutMs how long a stopping Krill may still have them
 */
export async function holdKrill(timeoutMs = 0, volume: string = paths.volume): Promise<LockKeeper> {
  // flock(1) would create the file that a link names.
  const guardDirectory = `${await viewWithoutLinks(volume)}/${onVolume.krillGuard}`;
  const tryAcquire = () => {
    const timeout = abortAfter(unreachableMs, 'the volume does not answer');
    return TwoLocks.tryAcquire([`${guardDirectory}/lock.a`, `${guardDirectory}/lock.b`], timeout);
  };
  let locks = await tryAcquire();
  const retry = async (): Promise<boolean> => {
    locks = await tryAcquire();
    return locks.held;
  };
  if (!locks.held)
    await waitAWhile(retry, { clock: systemClock, timeoutMs, everyMs: acquireEveryMs });
  if (locks.held) return keepLocks(locks, () => 'unknown');
  const isTaken = locks.why === 'taken';
  throw new UserError(
    isTaken ? "a Krill that does not answer holds Krill's locks" : `no locks: ${locks.detail}`,
    { hint: 'see "krillmanager status", and run the command again' },
  );
}
