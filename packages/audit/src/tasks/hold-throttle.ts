/**
 * Limits how often this node reviews or accepts an update that krillsync holds back.
 *
 * Invariant: a failed review counts towards the limits, but a failed acceptance does not.
 */

import { type HeldUpdate, isFresh, minuteMs } from '@krillmanager/core';
import { acceptUpdate } from '@krillmanager/plan';
import { reviewHoldJob } from '../jobs.ts';
import type { AuditTaskPorts } from './ports.ts';

/** Even the same serial is reviewed again, because a parent may change a CA's certificate. */
export const reviewEveryMs = minuteMs;
/** How often a review may fetch certificates from the repositories of parent CAs. */
const askParentsEveryMs = 2 * minuteMs;

export function throttledAcceptor({ files, clock, actions, served }: AuditTaskPorts) {
  let lastAcceptance = { serial: 0, atMs: -Infinity };
  /** @param because null if no event is to be recorded */
  return async (held: HeldUpdate, because: string | null): Promise<void> => {
    // A stopped krillsync keeps reporting its hold. All nodes share one acceptance file, so
    // repeating this acceptance too often would overwrite those of other nodes.
    const wasJustAccepted =
      lastAcceptance.serial === held.serial && isFresh(clock.now() - lastAcceptance.atMs, minuteMs);
    if (wasJustAccepted) return;
    const version = await served.rrdp();
    const maxServedSerial = version?.session === held.session ? version.serial : 0;
    await acceptUpdate(files, { ...held, maxServedSerial });
    lastAcceptance = { serial: held.serial, atMs: clock.now() };
    if (because !== null)
      actions.record('hold-end', `the held serial ${held.serial} is published, because ${because}`);
  };
}

export function throttledReviewer(ports: AuditTaskPorts) {
  const { clock } = ports;
  let lastReview = { atMs: -Infinity, cooldownMs: 0, parentsAskedAtMs: -Infinity };
  const isInCooldown = (atMs: number) => isFresh(atMs - lastReview.atMs, lastReview.cooldownMs);
  const run = (atMs: number) => {
    const asksParents = !isFresh(atMs - lastReview.parentsAskedAtMs, askParentsEveryMs);
    return ports.jobs.run(reviewHoldJob, { asksParents }).finally(() => {
      // A slow review delays the next one, so that frequent serials do not keep a core busy.
      const cooldownMs = Math.min(reviewEveryMs, 5 * (clock.now() - atMs));
      lastReview = {
        atMs,
        cooldownMs,
        parentsAskedAtMs: asksParents ? atMs : lastReview.parentsAskedAtMs,
      };
    });
  };
  return { isInCooldown, run };
}
