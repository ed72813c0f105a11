/**
 * Plans which CAs are published during a hold, and when the hold ends. A hold keeps serving the old
 * version because the update removes too much. Meanwhile, the served manifests age: one is due when
 * it has at most `margin` seconds left. If the update renews it, its publication point is released:
 * published in an interim version, while the other points stay held.
 *
 * Invariant: a short-lived manifest of one CA does not end the hold for all. The hold lasts at
 * least one margin, unless even the last manifest would be due by then.
 *
 * All times are in seconds since 1970.
 */

import type { PointChange } from './renewals-points.ts';

interface Times {
  readonly now: number;
  /** When the hold began. */
  readonly since: number;
  /** An acceptance within this many seconds saves all relying parties two snapshots. */
  readonly grace: number;
  readonly lastInterimAt: number | undefined;
}

const never = Infinity;

/** Each interim version makes all relying parties fetch a snapshot. */
const minPauseSeconds = 60;

/**
 * Example with a margin of 4 h: a hold begins at 00:00. CA A's manifest expires at 02:00, and all
 * others at 20:00. A's renewal is released at once, and the hold does not end before 04:00.
 */
export function planRenewals(points: readonly PointChange[], margin: number, times: Times) {
  const { now, since } = times;
  const holdEndsAt = findHoldEnd(points, margin, since);
  const dueAt = ({ expiries, isRenewed }: PointChange): number =>
    isRenewed ? earliest(expiries) - margin : never;
  // A repair cannot wait: it removes objects that make validators refuse the whole snapshot.
  const duePoints = points.filter((point) => point.isRepaired || dueAt(point) <= now);
  // The release of the point that caused the hold publishes the removal, even if the hold goes on.
  const cause = findCauseOfHold(points);
  const causeDueAt = cause === undefined ? never : dueAt(cause);
  const removalPublishedAt = Math.min(holdEndsAt, causeDueAt);
  const isUrgent = causeDueAt <= now || duePoints.some(({ isRepaired }) => isRepaired);
  const pointsToRelease = isInterimDue(duePoints, isUrgent, times) ? duePoints : [];
  return {
    hasEnded: now >= holdEndsAt,
    /**
     * The expiry to report: one margin after the removal is due to be published. If the hold was
     * extended, it need not be that of any manifest. Undefined if no manifest is served.
     */
    expiry: holdEndsAt === never ? undefined : removalPublishedAt + margin,
    releasedPoints: new Set(pointsToRelease.map(({ point }) => point)),
  };
}

/** The point that shrinks most is taken as the cause. Undefined if none shrinks. */
function findCauseOfHold(points: readonly PointChange[]): PointChange | undefined {
  const shrinkingPoints = points.filter(({ lostBytes }) => lostBytes > 0);
  return shrinkingPoints.toSorted((a, b) => b.lostBytes - a.lostBytes)[0];
}

/**
 * The hold ends when the first manifest is due, not counting those that expired before it began. It
 * is extended to last one margin, but never beyond the time when the last manifest is due.
 */
function findHoldEnd(points: readonly PointChange[], margin: number, since: number): number {
  const expiries = points.flatMap((point) => point.expiries);
  if (expiries.length === 0) return never;
  const firstDueAt = earliest(expiries.filter((expiry) => expiry > since)) - margin;
  const lastDueAt = expiries.reduce((a, b) => Math.max(a, b)) - margin;
  const wantedEnd = Math.max(firstDueAt, since + margin);
  return Math.min(wantedEnd, lastDueAt);
}

/**
 * Renewals that are not urgent are batched. If the last interim version was at 10:00, and the first
 * due manifest expires at 12:00, the next one is made halfway, at 11:00.
 */
function isInterimDue(
  duePoints: readonly PointChange[],
  isUrgent: boolean,
  { now, since, grace, lastInterimAt }: Times,
): boolean {
  const expiries = duePoints.flatMap((point) => point.expiries);
  if (lastInterimAt === undefined) {
    // The first interim version waits for the grace period, unless a manifest expires within twice that time.
    const expiresSoon = expiries.some((expiry) => expiry > since && expiry < now + 2 * grace);
    return isUrgent || expiresSoon || Math.abs(now - since) >= grace;
  }
  // The absolute value keeps a clock that was set back from prolonging this pause.
  if (Math.abs(now - lastInterimAt) < minPauseSeconds) return false;
  const firstExpiry = earliest(expiries);
  return isUrgent || now >= (lastInterimAt + firstExpiry) / 2;
}

const earliest = (times: readonly number[]): number =>
  times.reduce((a, b) => Math.min(a, b), never);
