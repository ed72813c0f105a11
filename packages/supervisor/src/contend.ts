import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { FaultCode } from '@krillmanager/core';
import { deadline, unless } from './abortable.ts';
import { contendEveryMs, longWaitMs, unreachableMs } from './policy.ts';
import { report } from './records.ts';
import type { Supervision } from './supervision.ts';
import { type NotHeld, TwoLocks } from './two-locks.ts';

type Contender = Pick<Supervision, 'places' | 'say' | 'signal'>;

/**
 * Waits until this process holds the locks.
 * @throws Error if the volume cannot be reached for long: this container's mount may be dead, and
 *   only the next container gets a new one. The signal's reason if it is aborted.
 */
export async function contend(
  { places, say, signal }: Contender,
  tellAfterMs = longWaitMs,
): Promise<TwoLocks> {
  const began = performance.now();
  let reachedAt = began;
  let told = '';
  for (;;) {
    const given = AbortSignal.any([signal, deadline(unreachableMs, unreachable('no answer'))]);
    const outcome = await unless(given, TwoLocks.contend(places.locks, given));
    if (outcome.held) return outcome;
    if (outcome.why === 'taken') reachedAt = performance.now();
    else if (performance.now() - reachedAt > unreachableMs) {
      throw new Error(unreachable(outcome.said));
    }
    const because = reason(outcome);
    if (because !== told) {
      told = because;
      await writeFile(places.waiting, because);
      say(because);
    }
    const isLong = performance.now() - began >= tellAfterMs;
    // An unreachable volume is another fault, and soon ends this container.
    if (isLong && outcome.why === 'taken') await tell(places, because);
    await pause(contendEveryMs, undefined, { signal });
  }
}

const reason = ({ why, said }: NotHeld): string =>
  why === 'taken'
    ? 'another Krill holds the locks: waiting until they are free'
    : unreachable(said);

const code: FaultCode = 'krill-locked';
const todo =
  'if it stays so, restart the server that ran Krill last: it may never release the locks';

/** Without this report, `status` would show no Krill and no reason. */
const tell = (places: Contender['places'], because: string): Promise<void> =>
  report(places, { code, because, todo, startOver: false, waits: true, atMs: Date.now() }).catch(
    () => undefined,
  );

const unreachable = (said: string): string => `the locks on the volume cannot be reached: ${said}`;
