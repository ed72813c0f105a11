/**
 * Finds corruption in the RRDP files, by comparing them with the hashes in the served notification.
 * A fault is a message for the operator.
 *
 * Invariant: no file is changed.
 */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { filesOf, type Notification } from '@krillmanager/rrdp/notification';
import { compressedSuffix } from '@krillmanager/rrdp/uri';
import { errorCode, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';

/** Faulty files, by their paths below the RRDP directory, each with its fault. */
export async function findRrdpFaults(
  setup: Setup,
  served: Notification,
): Promise<ReadonlyMap<string, string>> {
  const faults = new Map<string, string>();
  for (const { path, hash } of filesOf(served)) {
    // The compressed copy is optional. NGINX sends it to most clients.
    const gzipPath = path + compressedSuffix;
    for (const variant of existsSync(join(setup.rrdpDir, gzipPath)) ? [path, gzipPath] : [path]) {
      const fault = await checkHash(setup, variant, hash);
      if (fault !== undefined) faults.set(variant, fault);
    }
  }
  return faults;
}

/** @returns the fault of an RRDP file or its gzip copy, or undefined if it is intact */
export async function checkHash(
  { rrdpDir, stop: signal, progress }: Setup,
  path: string,
  hash: string,
) {
  const fullPath = join(rrdpDir, path);
  const isGzip = path.endsWith(compressedSuffix);
  const file = createReadStream(fullPath, { signal });
  const actualHash = createHash('sha256');
  let size = 0;
  try {
    // The callback can ignore errors, because reading the stream throws them, too.
    const content = isGzip ? pipeline(file, createGunzip(), () => {}) : file;
    for await (const chunk of content) {
      actualHash.update(chunk);
      size += chunk.length;
      progress?.show(`${path}: ${Math.round(size / 1e6)} MB compared`);
    }
  } catch (error) {
    signal.throwIfAborted();
    if (!isGzip) return messageOf(error);
    // The gzip copy is optional, so it is no fault if it has just been deleted.
    const isCopyGone = errorCode(error) === 'ENOENT';
    return isCopyGone ? undefined : `${fullPath} is damaged: ${messageOf(error)}`;
  }
  if (actualHash.digest('hex') === hash) return undefined;
  return isGzip
    ? `${fullPath} is not a copy of the file beside it`
    : `${fullPath} has another hash than its notification says`;
}
