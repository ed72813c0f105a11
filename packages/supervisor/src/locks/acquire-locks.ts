import { writeFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { abortAfter, unlessAborted } from '@krillmanager/host';
import type { NotHeld } from '@krillmanager/krill-locks/lock-holder';
import { acquireEveryMs, unreachableMs } from '@krillmanager/krill-locks/timing';
import { TwoLocks } from '@krillmanager/krill-locks/two-locks';
import { longWaitMs } from '../policy.ts';
import { reportWait } from '../records.ts';
import type { Supervision } from '../supervision.ts';

/**
 * Waits until this supervisor holds the two locks on the shared volume, which allow it to run
 * Krill. While another Krill holds them, it retries without a limit, and reports a long wait to
 * `status`.
 * @throws Error if the volume stays unreachable. This container's mount may be dead, and only a new
 *   container gets a new one
 * @throws the signal's reason if it is aborted
 */
export async function acquireLocks(
  { paths, log, signal }: Pick<Supervision, 'paths' | 'log' | 'signal'>,
  reportAfterMs = longWaitMs,
): Promise<TwoLocks> {
  const startedAt = performance.now();
  let volumeAnsweredAt = startedAt;
  let lastReason = '';
  for (;;) {
    const attemptSignal = AbortSignal.any([
      signal,
      abortAfter(unreachableMs, describeUnreachable('no answer')),
    ]);
    const outcome = await unlessAborted(
      attemptSignal,
      TwoLocks.tryAcquire(paths.locks, attemptSignal),
    );
    if (outcome.held) return outcome;
    if (outcome.why === 'taken') volumeAnsweredAt = performance.now();
    else if (performance.now() - volumeAnsweredAt > unreachableMs) {
      throw new Error(describeUnreachable(outcome.detail));
    }
    const because = describeWait(outcome);
    if (because !== lastReason) {
      lastReason = because;
      // While this file exists, Docker's health check passes although Krill does not run.
      await writeFile(paths.waiting, because);
      log(because);
    }
    const isLongWait = performance.now() - startedAt >= reportAfterMs;
    // An unreachable volume is another fault, and soon ends this container.
    if (isLongWait && outcome.why === 'taken')
      await reportWait(paths, 'krill-locked', because, remedy).catch(() => undefined);
    await pause(acquireEveryMs, undefined, { signal });
  }
}

const describeWait = ({ why, detail }: NotHeld): string =>
  why === 'taken'
    ? 'another Krill holds the locks: waiting until they are free'
    : describeUnreachable(detail);

const remedy =
  'if it stays so, restart the server that ran Krill last: it may never release the locks';

const describeUnreachable = (detail: string): string =>
  `the locks on the volume cannot be reached: ${detail}`;
