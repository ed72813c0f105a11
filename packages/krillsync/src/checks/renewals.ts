import { hash } from 'node:crypto';
import { clashTest, directoryOf, whyRefused } from '@krillmanager/core/validator-limits';
import { manifestNextUpdate } from '../objects/next-update.ts';
import { eachObject } from '../rrdp/scan-file.ts';

/** What an update does to one served directory. Times are seconds since 1970. */
export interface PointChange {
  readonly point: string;
  /** When its served manifests expire. */
  readonly expiries: readonly number[];
  /** The update has other manifests for it. */
  readonly isRenewed: boolean;
  /** The update has fewer objects in it for which validators refuse the whole snapshot. */
  readonly isRepaired: boolean;
  readonly lostBytes: number;
}

/** @param servedSnapshotPath the path of a snapshot, as `offered` */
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
  manifests: [] as string[],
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
  // An object that is too large to be read has no known directory.
  await eachObject(snapshot, snapshot, stop, addObject, () => {
    pointOf('').refused += 1;
  });
  for (const uri of uris.filter(clashTest(points.keys()))) pointOf(uri).refused += 1;
  return points;
}

/** In seconds since 1970. */
interface Times {
  readonly now: number;
  /** When the hold began, and when it last let renewals through. */
  readonly since: number;
  readonly lastInterimAt: number | undefined;
}

/** Each interim version makes all relying parties fetch a snapshot. */
const minPauseSeconds = 60;

/**
 * Decides how long a hold lasts, and which points do not wait for that. A short manifest shortens it
 * to `margin` at most. Each point is held until `margin` before its own manifest expires.
 */
export function planRenewals(points: readonly PointChange[], margin: number, times: Times) {
  const { now, since, lastInterimAt = -Infinity } = times;
  const all = points.flatMap(({ expiries }) => expiries);
  const first = earliest(all.filter((expiry) => expiry > since));
  const last = all.reduce((a, b) => Math.max(a, b), -Infinity);
  const end = Math.min(Math.max(first, since + 2 * margin), last);
  const dueAt = ({ expiries, isRenewed }: PointChange): number =>
    isRenewed ? earliest(expiries) - margin : Infinity;

  const passing = points.filter((each) => each.isRepaired || dueAt(each) <= now);
  const [loser] = points.toSorted((a, b) => b.lostBytes - a.lostBytes);
  const loserDueAt = loser && loser.lostBytes > 0 ? dueAt(loser) : Infinity;
  const isUrgent = loserDueAt <= now || passing.some(({ isRepaired }) => isRepaired);
  // Renewals are collected for half of the time that the most urgent one had at the last passing.
  const halfway = (lastInterimAt + earliest(passing.flatMap(({ expiries }) => expiries))) / 2;
  const isTime = Math.abs(now - lastInterimAt) >= minPauseSeconds && (isUrgent || now >= halfway);
  return {
    isOver: all.length > 0 && now >= end - margin,
    /** The expiry for which the removal will be published. Undefined without any manifest. */
    expiry: all.length > 0 ? Math.min(end, loserDueAt + margin) : undefined,
    releasedPoints: new Set(isTime ? passing.map(({ point }) => point) : []),
  };
}

const earliest = (times: readonly number[]): number =>
  times.reduce((a, b) => Math.min(a, b), Infinity);
