import { execFile } from 'node:child_process';
import {
  fchmodSync,
  fsyncSync,
  futimesSync,
  mkdirSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { withFile } from '@krillmanager/rrdp/with-file';
import { errorCode, KrillsyncError } from './krillsync-error.ts';

const run = promisify(execFile);

/** Syncs a directory, so that its entries survive a power loss. */
export const syncDirectory = (path: string): void => withFile(path, 'r', fsyncSync);

/**
 * Replaces a file atomically. After a crash at any point, it has the old or the new content.
 *
 * @param temporaryPath a path in the same file system; an existing file there is overwritten.
 * @param mtime in seconds since 1970, by default the current time.
 */
export function replaceFile(
  path: string,
  content: Buffer | string,
  temporaryPath = join(dirname(path), `.${basename(path)}.new`),
  mtime?: number,
): void {
  withFile(temporaryPath, 'w', (fd) => {
    writeFileSync(fd, content);
    fchmodSync(fd, 0o644);
    if (mtime !== undefined) futimesSync(fd, mtime, mtime);
    fsyncSync(fd);
  });
  renameSync(temporaryPath, path);
  syncDirectory(dirname(path));
}

/** Creates missing directories and syncs their parents. */
export function makeDirectories(path: string): void {
  const parent = dirname(path);
  try {
    mkdirSync(path, 0o755);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'EEXIST' && isDirectory(path)) return;
    // The system may report ENOENT although all parents exist, e.g. in /proc and below some
    // automatic mounts. Node's recursive mkdir then loops forever.
    if (code !== 'ENOENT' || isDirectory(parent)) throw error;
    makeDirectories(parent);
    makeDirectories(path);
    return;
  }
  syncDirectory(parent);
}

const isDirectory = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

/**
 * Writes a whole file system to disk. For a tree of thousands of files, this is one call instead of
 * thousands. Node has no such call, so it runs coreutils' `sync -f`.
 */
export async function syncFileSystem(path: string): Promise<void> {
  try {
    await run('sync', ['-f', path]);
  } catch (cause) {
    throw new KrillsyncError('local', `cannot write ${path} to disk with "sync -f"`, { cause });
  }
}
