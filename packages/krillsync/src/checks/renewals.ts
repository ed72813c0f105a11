/**
 * Plans which CAs are published during a hold, and when the hold ends. A hold keeps the old
 * (served) version because the new (offered) one removes too much. Meanwhile, the served manifests
 * approach their expiry.
 * - A point is a publication point: the directory of one CA. A renewal is a new manifest for it.
 * - The margin is the validity, in seconds, that a served manifest should always have left. With
 *   less, the manifest and its renewal are due.
 * - To release a point is to publish its offered objects in an interim version, while the others
 *   stay held.
 *
 * Invariant: a short-lived manifest of one CA does not end the hold for all. The hold lasts at
 * least one margin, unless even the last manifest would be due by then.
 *
 * All times are in seconds since 1970.
 */

import { hash } from 'node:crypto';
import { clashTest, directoryOf, whyRefused } from '@krillmanager/core/validator-limits';
import { manifestNextUpdate } from '../objects/next-update.ts';
import { eachObject } from '../rrdp/scan-file.ts';

/** What the update does to one served point. */
export interface PointChange {
  readonly point: string;
  /** When its served manifests expire. */
  readonly expiries: readonly number[];
  /** The update has other manifests for it. */
  readonly isRenewed: boolean;
  /** The update removes objects from it that make validators refuse the whole snapshot. */
  readonly isRepaired: boolean;
  readonly lostBytes: number;
}

export async function comparePoints(
  servedSnapshotPath: string,
  offeredSnapshotPath: string,
  stop: AbortSignal,
) {
  const [before, after] = [
    await readPoints(servedSnapshotPath, stop),
    await readPoints(offeredSnapshotPath, stop),
  ];
  return [...before].map(([point, servedPoint]): PointChange => {
    const { manifests, refused, bytes } = after.get(point) ?? emptyPoint();
    return {
      point,
      expiries: servedPoint.expiries,
      isRenewed: manifests.some((manifestHash) => !servedPoint.manifests.includes(manifestHash)),
      isRepaired: refused < servedPoint.refused,
      lostBytes: servedPoint.bytes - bytes,
    };
  });
}

const emptyPoint = () => ({
  expiries: [] as number[],
  /** The hash of each manifest. */
  manifests: [] as string[],
  /** The number of objects that make validators refuse the whole snapshot. */
  refused: 0,
  bytes: 0,
});

async function readPoints(snapshot: string, stop: AbortSignal) {
  const points = new Map<string, ReturnType<typeof emptyPoint>>();
  const pointOf = (uri: string) => {
    const point = points.get(directoryOf(uri)) ?? emptyPoint();
    points.set(directoryOf(uri), point);
    return point;
  };
  const uris: string[] = [];
  const addObject = (uri: string, body: Buffer): void => {
    const point = pointOf(uri);
    const content = Buffer.from(body.toString('latin1'), 'base64');
    uris.push(uri);
    point.bytes += content.length;
    if (whyRefused(uri, content.length) !== undefined) point.refused += 1;
    const expiry = uri.endsWith('.mft') ? manifestNextUpdate(content) : undefined;
    if (expiry === undefined) return;
    point.expiries.push(expiry);
    point.manifests.push(hash('sha1', content));
  };
  // An object that is too large to be read has no known directory, so it counts under an empty URI.
  const addOversizedObject = (): void => {
    pointOf('').refused += 1;
  };
  const nameInErrors = snapshot;
  await eachObject(snapshot, nameInErrors, stop, addObject, addOversizedObject);
  // Validators also refuse a file that has the same name as a directory.
  const isAlsoDirectory = clashTest(points.keys());
  for (const uri of uris.filter(isAlsoDirectory)) pointOf(uri).refused += 1;
  return points;
}

interface Times {
  readonly now: number;
  /** When the hold began. */
  readonly since: number;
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
  const duePoints = points.filter((point) => point.isRepaired || dueAt(point) <= now);
  // The release of the point that caused the hold publishes the removal, even if the hold goes on.
  const cause = findCauseOfHold(points);
  const causeDueAt = cause === undefined ? never : dueAt(cause);
  const removalPublishedAt = Math.min(holdEndsAt, causeDueAt);
  const isUrgent = causeDueAt <= now || duePoints.some(({ isRepaired }) => isRepaired);
  const pointsToRelease = isInterimDue(duePoints, isUrgent, times) ? duePoints : [];
  return {
    isOver: now >= holdEndsAt,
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
  { now, lastInterimAt }: Times,
): boolean {
  if (lastInterimAt === undefined) return true;
  // The absolute value keeps a clock that was set back from prolonging this pause.
  if (Math.abs(now - lastInterimAt) < minPauseSeconds) return false;
  const firstExpiry = earliest(duePoints.flatMap(({ expiries }) => expiries));
  return isUrgent || now >= (lastInterimAt + firstExpiry) / 2;
}

const earliest = (times: readonly number[]): number =>
  times.reduce((a, b) => Math.min(a, b), never);
