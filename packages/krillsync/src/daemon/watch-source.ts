import { acceptedStamp, isHeld } from '../checks/hold-files.ts';
import { NoPeerAnswers } from '../krillsync-error.ts';
import { backOffMaxMs, verifyEveryMs } from '../limits.ts';
import type { Setup } from '../setup.ts';
import { switchDueAt } from '../tree/rsync-directory.ts';
import type { UpdateResult } from '../update/apply-update.ts';
import { catchUpTree } from '../update/catch-up-tree.ts';
import { update } from '../update/update.ts';
import type { HealthKeeper } from './health-keeper.ts';

interface SourceOptions {
  readonly pollMs: number;
  readonly monotonicMs: () => number;
  readonly onOtherVersion: NonNullable<Setup['onOtherVersion']>;
  updated?(result: UpdateResult, seconds: number): void;
  seen?(): void;
}

/** Decides when an update is due: at a change of the source, and with exponential back-off after a failure. */
export function sourceChecks(setup: Setup, options: SourceOptions, health: HealthKeeper) {
  const { source, notification, stateDir, rsync, barrier, now } = setup;
  const { pollMs, monotonicMs, onOtherVersion } = options;
  let needsFullCheck = true;
  let isFullCheckRequested = false;
  /** The stamp when the last update began. It changes with the notification, an acceptance, or news of the barrier. */
  let lastStamp: string | undefined;
  /** With an unchanged stamp, the next update is not due before this time. All times here are monotonic. */
  let notBefore = 0;
  let backOffMs = pollMs;
  let catchUpAt = 0;
  let recountAt = 0;

  const scheduleNext = ({ serial, rsyncSerial }: UpdateResult): void => {
    const isTreePostponed = rsync && rsyncSerial !== serial;
    const treeDueInMs = isTreePostponed ? switchDueAt(setup, rsync) - now() : Infinity;
    notBefore = monotonicMs() + Math.min(verifyEveryMs, treeDueInMs);
    backOffMs = pollMs;
  };

  const checkSource = async (): Promise<void> => {
    if (isFullCheckRequested) {
      isFullCheckRequested = false;
      needsFullCheck = true;
      lastStamp = undefined;
    }
    const sourceStamp = await source.stamp(notification.fileName);
    const stamp = `${sourceStamp} ${acceptedStamp(stateDir)} ${barrier.news?.()}`;
    options.seen?.();
    health.noteSourceSeen();
    if (stamp === lastStamp && monotonicMs() < notBefore) return;
    if (stamp !== lastStamp) backOffMs = pollMs;
    const countsTree = stamp === lastStamp && monotonicMs() >= recountAt;
    lastStamp = stamp;
    notBefore = monotonicMs() + backOffMs;
    backOffMs = Math.min(backOffMs * 2, Math.max(backOffMaxMs, pollMs));
    const startMs = performance.now();
    const attempt = update({
      ...setup,
      thorough: needsFullCheck,
      countsTree,
      onOtherVersion,
      onEmpty: health.noteEmpty,
    });
    const result = await attempt
      .catch((error: unknown) => {
        // Asking the peers is cheap, and clients get nothing here until one answers.
        if (error instanceof NoPeerAnswers) backOffMs = pollMs;
        throw error;
      })
      .finally(() => {
        // Each attempt builds a tree, and an acceptance would have to wait for that. So a hold is
        // retried less often.
        const pauseMs = Math.min(backOffMaxMs, 5 * (performance.now() - startMs));
        if (isHeld(stateDir)) notBefore = Math.max(notBefore, monotonicMs() + pauseMs);
      });
    needsFullCheck = false;
    // Counting the rsync tree's files detects lost ones. It may take 1 % of the time at most.
    if (countsTree) recountAt = monotonicMs() + 100 * (performance.now() - startMs);
    options.updated?.(result, (performance.now() - startMs) / 1000);
    scheduleNext(result);
    health.noteUpdate(result);
  };

  /** While the source fails, this brings a postponed rsync tree up to the served RRDP version. */
  const catchUp = async (): Promise<void> => {
    if (health.current().fault !== 'source' || monotonicMs() < catchUpAt) return;
    if (!(await catchUpTree(setup))) catchUpAt = monotonicMs() + backOffMaxMs;
  };

  return {
    checkSource,
    catchUp,
    /** Makes the next check a complete one. */
    askAgain: (): void => {
      isFullCheckRequested = true;
    },
  };
}
