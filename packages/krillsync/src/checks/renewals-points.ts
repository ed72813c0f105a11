/**
 * Compares the served snapshot with the one that the source offers, by publication point.
 *
 * Invariant: each served point is reported, even if the update removes it. New points are not.
 */

import { hash } from 'node:crypto';
import { clashTest, directoryOf, whyRefused } from '@krillmanager/core/validator-limits';
import { manifestNextUpdate } from '@krillmanager/rrdp/objects/manifest-times';
import { eachObject } from '@krillmanager/rrdp/scan-file';

/** What the update does to one served point. */
export interface PointChange {
  readonly point: string;
  /** When its served manifests expire, in seconds since 1970. */
  readonly expiries: readonly number[];
  /** The update has other manifests for it. */
  readonly isRenewed: boolean;
  /** The update removes objects from it that make validators refuse the whole snapshot. */
  readonly isRepaired: boolean;
  readonly lostBytes: number;
}

export async function comparePoints(
  servedSnapshot: string,
  offeredSnapshot: string,
  stop: AbortSignal,
) {
  const before = await readPoints(servedSnapshot, stop);
  const after = await readPoints(offeredSnapshot, stop);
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
  const pointOf = (uri: string) => points.getOrInsertComputed(directoryOf(uri), emptyPoint);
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
