/**
 * krillsync holds back an update that removes many ROAs. This task of the agent reports such a hold
 * in `status`, and accepts the update automatically in three cases (ADR 34):
 * 1. The other nodes have rightly published it.
 * 2. A review finds it harmless, because it removes little that routers still use.
 * 3. New or repaired payloads (VRPs, ASPAs, keys) have waited behind it for `hold.maxDelayMinutes`.
 *   A running `restore` postpones this deadline with a lease.
 *
 * Every node checks case 1. One elected node, the decider, handles the others.
 *
 * Invariant: once the waiting time has started, no new serial, session or decider resets it.
 */

import { join } from 'node:path';
import { backupBefore } from '@krillmanager/backup/retention/kept-backup';
import {
  awaitsReview,
  type ClusterSettings,
  type HeldUpdate,
  holdDelayMinutes,
  type Ip,
  isFresh,
  messageOf,
  minuteMs,
  onVolume,
  readableToAll,
  readRecord,
  statusOfAll,
} from '@krillmanager/core';
import { type SharedState, selfOf, type Task, type Writes } from '@krillmanager/tasks';
import { readLeaseEndMs } from '../hold/restore-lease.ts';
import { holdEventRecorder } from './hold-events.ts';
import { electDecider, isPublishedByPeers } from './hold-peers.ts';
import { belongsToHold, type HoldRecord, holdSchema } from './hold-record.ts';
import { reviewEveryMs, throttledAcceptor, throttledReviewer } from './hold-throttle.ts';
import type { AuditTaskPorts } from './ports.ts';

type HoldPorts = AuditTaskPorts & Writes<SharedState, 'holdReview'>;

/** Accept this much before the deadline, so that the update is served by the announced time. */
const leadMs = 30_000;

export function watchHold(ports: HoldPorts): Task {
  const { files, clock, served, state } = ports;
  let notes: readonly string[] = [];
  let record: HoldRecord | null = null;
  let maxDelayMs = 0;
  let leaseEndMs = 0;
  /** An update that passes its first review was no hold for the operator, and leaves no events. */
  let isReported = false;
  const recordEvents = holdEventRecorder(ports);
  const reviewer = throttledReviewer(ports);
  const accept = throttledAcceptor(ports);

  /** When case 3 accepts the update. Infinity means never. */
  const deadlineAtMs = (): number => {
    const waitingSinceMs = record?.waitingSinceMs ?? null;
    const isDelayUnlimited = maxDelayMs === 0;
    if (waitingSinceMs === null || isDelayUnlimited) return Infinity;
    return Math.max(leaseEndMs, waitingSinceMs + maxDelayMs);
  };

  const reviewIfDue = async (held: HeldUpdate): Promise<void> => {
    const { session, serial } = held;
    const atMs = clock.now();
    const isReviewCurrent =
      record?.session === session &&
      record.serial === serial &&
      isFresh(atMs - record.atMs, reviewEveryMs);
    if (isReviewCurrent || reviewer.isInCooldown(atMs)) return;
    const review = await reviewer.run(atMs);
    notes = [];
    if (review.isHarmless)
      return accept(held, isReported ? 'it removes few payloads that routers still need' : null);
    const hasWaitingPayloads = review.waiting > 0;
    const payloadArrivedAtMs = hasWaitingPayloads ? estimateArrivalMs(record, held, atMs) : null;
    record = {
      session,
      serial,
      review,
      atMs,
      waitingSinceMs: record?.waitingSinceMs ?? payloadArrivedAtMs,
    };
    await files.write(onVolume.hold, JSON.stringify(record), readableToAll);
  };

  const decide = async (held: HeldUpdate, settings: ClusterSettings, self: Ip): Promise<void> => {
    // If the record on the volume is unreadable, the copy in memory keeps the deadline.
    const storedRecord = await readRecord(files, onVolume.hold, holdSchema).catch(() => record);
    record =
      storedRecord && belongsToHold(storedRecord, held, await served.rrdp()) ? storedRecord : null;
    leaseEndMs = await readLeaseEndMs(ports);
    const statusByNode = await statusOfAll(settings.nodes, ports.agents);
    if (isPublishedByPeers(held, settings.nodes, self, statusByNode))
      return accept(held, isReported ? 'the other nodes serve it' : null);
    if (electDecider(settings.nodes, self, statusByNode) !== self) return;
    if (clock.now() < deadlineAtMs() - leadMs) return reviewIfDue(held);
    await accept(held, 'new or repaired payloads have waited for hold.maxDelayMinutes');
  };

  return {
    name: 'hold',
    everyMs: 2000,
    timeoutMs: 10 * minuteMs,
    run: async (view) => {
      const { settings } = view.localState;
      const self = selfOf(view);
      const held = await served.held();
      const reviewedHold = held && { ...held, ...(record && { review: record.review }) };
      isReported =
        reviewedHold !== null && (isReported || !awaitsReview(reviewedHold, settings, clock.now()));
      await recordEvents(isReported ? reviewedHold : null);
      if (held === null || settings === null || self === null || settings.stopped) {
        record = null;
        notes = [];
        state.holdReview = {};
        return {};
      }
      maxDelayMs = holdDelayMinutes(settings) * minuteMs;
      // `status` names the last backup that still has what the update removes.
      const backup = await backupBefore(held, settings, ports).catch(() => null);
      const updateStatus = (): void => {
        // krillsync ends the hold itself at `held.endsAt`, before served manifests expire.
        const isDeadlineFirst = deadlineAtMs() < (held.endsAt ? Date.parse(held.endsAt) : Infinity);
        state.holdReview = {
          ...(record && { review: record.review }),
          ...(isDeadlineFirst && { endsAt: new Date(deadlineAtMs()).toISOString() }),
          ...(backup && { backup: join(settings.backup.directory, backup) }),
        };
      };
      // Update the status before the review, too, because that may take minutes.
      updateStatus();
      await decide(held, settings, self).catch((error: unknown) => {
        notes = [
          `the held update cannot be reviewed, so it may delay valid ROAs: ${messageOf(error)}`,
        ];
      });
      updateStatus();
      return { notes };
    },
  };
}

/**
 * A waiting payload may have arrived right after the previous review, or when the hold began. It is
 * backdated by two review intervals at most, because the operator got no warning without reviews.
 */
function estimateArrivalMs(previous: HoldRecord | null, held: HeldUpdate, nowMs: number): number {
  const holdBeganAtMs = held.since ? Date.parse(held.since) : nowMs;
  const earliestArrivalMs = previous?.atMs ?? holdBeganAtMs;
  return Math.max(earliestArrivalMs, nowMs - 2 * reviewEveryMs);
}
