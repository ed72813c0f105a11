import { linkSync, lstatSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { FileReference } from '@krillmanager/rrdp/notification';
import { makeDirectories } from '../durable.ts';

/** Cannot clash with the source's files, because their names never begin with a dot. */
const stagingName = '.krillsync';
/** A separate directory for compression, which can run during an update. */
export const gzipWorkName = '.krillsync-gzip';

export const stagingIn = (rrdpDir: string): string => join(rrdpDir, stagingName);

export const clearStaging = (rrdpDir: string): void =>
  rmSync(stagingIn(rrdpDir), { recursive: true, force: true });

/** A complete file of the source, on disk and with the expected hash. */
export interface Fetched extends Copied {
  readonly at: string;
}

/** A complete file is named HASH~PUBLISHES~MTIME, so that a later attempt can reuse it without reading it. */
const fetchedName = /^([0-9a-f]{64})~(\d+)~(-?\d*)$/;

/** Removes incomplete and unwanted files. @returns the others, by hash. */
export function clearUnfinished(
  rrdpDir: string,
  isWanted: (hash: string) => boolean = () => true,
): Map<string, Fetched> {
  const dir = stagingIn(rrdpDir);
  const filesByHash = new Map<string, Fetched>();
  const exists = lstatSync(dir, { throwIfNoEntry: false })?.isDirectory() === true;
  for (const name of exists ? readdirSync(dir) : []) {
    const at = join(dir, name);
    const [, hash = '', publishes, mtime] = fetchedName.exec(name) ?? [];
    if (hash === '' || !isWanted(hash)) rmSync(at, { recursive: true, force: true });
    else {
      const sourceMtime = mtime ? Number(mtime) : undefined;
      filesByHash.set(hash, {
        at,
        size: statSync(at).size,
        publishes: Number(publishes),
        mtime: sourceMtime,
      });
    }
  }
  if (filesByHash.size === 0) clearStaging(rrdpDir);
  return filesByHash;
}

/**
 * The directory for new files until they are placed. Complete files survive a failed attempt. A
 * held or refused update is tried often, and fetching it each time would burden the source.
 *
 * @param wanted all other files of earlier attempts are removed.
 */
export function openStaging(rrdpDir: string, wanted: readonly FileReference[]) {
  const hashes = new Set(wanted.map(({ hash }) => hash));
  const dir = stagingIn(rrdpDir);
  const filesByHash = clearUnfinished(rrdpDir, (hash) => hashes.has(hash));
  makeDirectories(dir);
  let count = 0;
  return {
    newPath(): string {
      count += 1;
      return join(dir, String(count - 1));
    },
    /** A file from an earlier attempt, but only once: two files with this content need one each. */
    take({ hash }: FileReference): Fetched | undefined {
      const file = filesByHash.get(hash);
      filesByHash.delete(hash);
      return file;
    },
    /** Adds a second name with the file's properties. Threads may still use the first name. */
    keep({ hash }: FileReference, { at, publishes, mtime }: Fetched): void {
      try {
        linkSync(at, join(dir, `${hash}~${publishes}~${mtime ?? ''}`));
      } catch {} // Without links in this file system, the file is fetched again.
    },
  };
}

export interface Copied {
  readonly size: number;
  /** The number of publish elements in it, including similar text in comments. */
  readonly publishes: number;
  /** The time at the source, in seconds since 1970. Undefined if the source gives none. */
  readonly mtime: number | undefined;
  readonly mtimeMs?: number | undefined;
}
