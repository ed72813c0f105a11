import { onVolume, paths, UserError, waitAWhile } from '@krillmanager/core';
import { systemClock, viewWithoutLinks } from '@krillmanager/host';
import { deadline } from './abortable.ts';
import { keepLocks, type LockKeeper } from './lock-keeper.ts';
import { contendEveryMs, unreachableMs } from './policy.ts';
import { TwoLocks } from './two-locks.ts';

/**
 * Takes the locks of a Krill that does not run, so that none starts.
 * @param timeoutMs how long a stopping Krill may still have them
 */
export async function holdKrill(timeoutMs = 0, volume: string = paths.volume): Promise<LockKeeper> {
  // flock(1) would create the file that a link names.
  const guard = `${await viewWithoutLinks(volume)}/${onVolume.krillGuard}`;
  const contend = () => {
    const late = deadline(unreachableMs, 'the volume does not answer');
    return TwoLocks.contend([`${guard}/lock.a`, `${guard}/lock.b`], late);
  };
  let locks = await contend();
  const isFree = async (): Promise<boolean> => {
    locks = await contend();
    return locks.held;
  };
  if (!locks.held)
    await waitAWhile(isFree, { clock: systemClock, timeoutMs, everyMs: contendEveryMs });
  if (locks.held) return keepLocks(locks, () => 'unknown');
  const taken = locks.why === 'taken';
  throw new UserError(
    taken ? "a Krill that does not answer holds Krill's locks" : `no locks: ${locks.said}`,
    { hint: 'see "krillmanager status", and run the command again' },
  );
}
