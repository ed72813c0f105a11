/**
 * Keeps renewing Krill's locks on the shared volume, and signals when they may be lost. The caller
 * must then kill Krill, because another node may acquire the locks and start a second one.
 *
 * A brick forgets its locks when it restarts. So a renewal releases one of the two locks and takes
 * it again, while the other one covers the gap.
 *
 * A renewal can stall for two reasons. Either this node is cut off, and the GlusterFS bricks will
 * soon drop its locks. Or another node has failed, which stalls the volume for some seconds but
 * leaves the locks intact. The agents' heartbeats tell the two apart: a node that is cut off sees
 * no majority of the nodes with a brick.
 *
 * Invariant: an overdue renewal is tolerated only if this node has seen a majority without a gap
 * since the last renewal, or is the only node ("alone"). Even then, the time is limited.
 */

import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { monotonicMs } from '@krillmanager/host';
import { parseMajority } from './majority.ts';
import {
  checkEveryMs,
  majorityOverdueMs,
  maxRenewalAgeAloneMs,
  maxRenewalAgeMs,
  renewalOverdueMs,
  renewEveryMs,
} from './timing.ts';
import type { TwoLocks } from './two-locks.ts';

/** The majority that the agents' heartbeats show now; unknown without heartbeats. */
export type MajoritySeen = () => LockEvidence['majority'];

export type LockKeeper = ReturnType<typeof keepLocks>;

export function keepLocks(locks: TwoLocks, majoritySeen: MajoritySeen) {
  const lossController = new AbortController();
  const stopController = new AbortController();
  const stopRenewing = (): void => {
    clearInterval(checkTimer);
    stopController.abort();
  };
  const reportLoss = (because: string): void => {
    if (stopController.signal.aborted) return;
    stopRenewing();
    lossController.abort(new Error(because));
  };

  /** Checks the age of the last renewal now. A process that was frozen detects its loss here. */
  const check = (): AbortSignal => {
    const { renewedAt, refusedAt } = locks;
    const renewedAgoMs = performance.now() - renewedAt;
    const refusedAfterMs = refusedAt - renewedAt;
    const isOverdue = renewedAgoMs > renewalOverdueMs;
    // The majority is read from a file, so it is asked for only when it matters.
    const majority = isOverdue ? majoritySeen() : 'unknown';
    const why = whyOverdue({ renewedAgoMs, refusedAfterMs, majority });
    if (why !== null)
      reportLoss(`no lock could be renewed for ${(renewedAgoMs / 1000).toFixed(1)} s: ${why}`);
    return lossController.signal;
  };
  const checkTimer = setInterval(check, checkEveryMs);

  const renewUntilStopped = async (): Promise<void> => {
    const { signal } = stopController;
    while (!signal.aborted) {
      await pause(renewEveryMs, undefined, { signal });
      await locks.renew(signal);
    }
  };
  void locks.lost.then(() => reportLoss('a process that holds a lock has exited'));
  renewUntilStopped().catch((error: unknown) =>
    reportLoss(`a lock could not be renewed: ${String(error)}`),
  );

  return {
    /** Aborted with the reason as soon as the locks may no longer be held. */
    lost: lossController.signal,
    check,
    /** Stops renewing and releases the locks. */
    release: async (): Promise<void> => {
      stopRenewing();
      await locks.release();
    },
  };
}

/**
 * Reads the file in which the local agent records its heartbeats. If the agent is down, the file is
 * old or missing, and shows no current majority.
 */
export const majorityReader =
  (path: string): MajoritySeen =>
  () => {
    try {
      const { seenAt, since, alone } = parseMajority(readFileSync(path, 'utf8'));
      if (alone) return 'alone';
      const now = monotonicMs();
      // The record is from before a reboot, or its clock is wrong.
      if (seenAt > now || since > seenAt) return 'unknown';
      return { seenAgoMs: now - seenAt, unbrokenMs: now - since };
    } catch {
      return 'unknown';
    }
  };

/** All in milliseconds of the monotonic clock. */
export interface LockEvidence {
  /** Since the start of the last successful renewal. */
  readonly renewedAgoMs: number;
  /** From that start to the last attempt that was refused; zero or less if none was. */
  readonly refusedAfterMs: number;
  /** The majority as the agent's heartbeats show it; unknown without them. */
  readonly majority: MajorityAge | 'unknown' | 'alone';
}

interface MajorityAge {
  readonly seenAgoMs: number;
  /** How long a majority has been seen without a gap that counts as its loss. */
  readonly unbrokenMs: number;
}

/** Why the locks must be treated as lost, or null if Krill may keep running. */
export function whyOverdue({
  renewedAgoMs,
  refusedAfterMs,
  majority,
}: LockEvidence): string | null {
  if (renewedAgoMs <= renewalOverdueMs) return null;
  // An early refusal is harmless: a waiting supervisor may hold one lock for a moment. A refusal of
  // an overdue renewal means that the bricks have dropped this node's locks while it was cut off.
  if (refusedAfterMs > renewalOverdueMs) return 'another Krill has a lock';
  // No second Krill can start on a single server, so the limit only ends a permanent hang.
  if (majority === 'alone')
    return renewedAgoMs > maxRenewalAgeAloneMs ? 'the volume does not answer' : null;
  if (renewedAgoMs > maxRenewalAgeMs) return 'the volume does not answer';
  if (majority === 'unknown') return 'the volume does not answer, and no heartbeats are known';
  if (majority.seenAgoMs > majorityOverdueMs) {
    return 'the volume does not answer, and neither does a majority of the nodes';
  }
  // After a freeze, this node sees a majority at once, but may have lost the locks meanwhile.
  const hadGapSinceRenewal = majority.unbrokenMs < renewedAgoMs;
  return hadGapSinceRenewal
    ? 'the volume does not answer, and the majority of the nodes was lost for a time'
    : null;
}
