import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { manifestNextUpdate } from '@krillmanager/rrdp/objects/manifest-times';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import { walkTree } from '../tree/walk-tree.ts';

/** How long the manifests in a tree stay valid without an update. */
export interface Validity {
  /**
   * Seconds since 1970: the earliest nextUpdate in the future. Expired manifests do not count,
   * because their CAs may no longer exist. If all have expired, it is the last nextUpdate.
   */
  readonly until: number;
  /** Seconds since 1970: the last nextUpdate of all. After that, no object in the tree is valid. */
  readonly end: number;
  readonly expired: number;
  /** The manifest that expired last, as a path in the tree. */
  readonly lastExpired?: string;
  /** The one that expires next. */
  readonly nextManifest?: string | undefined;
}

/** @param now in seconds since 1970. @returns undefined if there is no manifest. */
export async function validityOf(
  root: string,
  now: number,
  stop: AbortSignal,
): Promise<Validity | undefined> {
  let nextExpiry = Infinity;
  let end = -Infinity;
  let expired = 0;
  let nextManifest: string | undefined;
  let newestExpired: { readonly time: number; readonly path: string } | undefined;
  for await (const { directory, entries } of walkTree(root, stop)) {
    for (const entry of entries) {
      if (!entry.isFile() || !entry.name.endsWith('.mft')) continue;
      const path = join(directory, entry.name);
      const time = manifestNextUpdate(readFileSync(path));
      if (time === undefined) continue;
      end = Math.max(end, time);
      if (time > now && time < nextExpiry)
        [nextExpiry, nextManifest] = [time, relative(root, path)];
      if (time <= now) {
        expired += 1;
        if (time > (newestExpired?.time ?? -Infinity)) newestExpired = { time, path };
      }
    }
  }
  if (end === -Infinity) return undefined;
  const lastExpired = newestExpired && { lastExpired: relative(root, newestExpired.path) };
  return { until: Math.min(nextExpiry, end), end, expired, nextManifest, ...lastExpired };
}

/**
 * As `until` of validityOf, for the manifests in a snapshot file.
 * @returns undefined if there is no manifest.
 */
export async function firstExpiry(
  snapshot: string,
  now: number,
  stop: AbortSignal,
): Promise<number | undefined> {
  let nextExpiry = Infinity;
  let end = -Infinity;
  await eachObject(snapshot, snapshot, stop, (uri, body) => {
    if (!uri.endsWith('.mft')) return;
    const time = manifestNextUpdate(Buffer.from(body.toString('latin1'), 'base64'));
    if (time === undefined) return;
    end = Math.max(end, time);
    if (time > now) nextExpiry = Math.min(nextExpiry, time);
  });
  return end === -Infinity ? undefined : Math.min(nextExpiry, end);
}
