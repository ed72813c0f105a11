import {
  copyFileSync,
  type Dirent,
  linkSync,
  mkdirSync,
  readdirSync,
  statSync,
  utimesSync,
} from 'node:fs';
import { join } from 'node:path';
import { yieldToEvents } from '@krillmanager/rrdp/yield-to-events';
import { hasCode } from '../krillsync-error.ts';
import type { WorkerPool } from './thread-pool.ts';
import type { TaskResult } from './tree-task.ts';
import { directoryTime } from './tree-writer.ts';

/** Yields a tree's directories with their entries, from the top. */
export async function* walkTree(
  root: string,
  stop: AbortSignal,
): AsyncGenerator<{ readonly directory: string; readonly entries: readonly Dirent[] }> {
  const waiting = [root];
  for (let directory = waiting.pop(); directory !== undefined; directory = waiting.pop()) {
    const entries = readdirSync(directory, { withFileTypes: true });
    for (const entry of entries) if (entry.isDirectory()) waiting.push(join(directory, entry.name));
    yield { directory, entries };
    await yieldToEvents(stop);
  }
}

/** Creates the new tree `to` with hard links to all files in `from`. @returns their number. */
export async function linkTree(from: string, to: string, pool: WorkerPool): Promise<number> {
  mkdirSync(to, { mode: 0o755 });
  return walkInShares(pool, { root: from, to, sealed: to });
}

export const countFiles = (root: string, pool: WorkerPool): Promise<number> =>
  walkInShares(pool, { root });

/** Sets the time of all directories in a complete tree. */
export const sealTree = (root: string, pool: WorkerPool): Promise<number> =>
  walkInShares(pool, { root, sealed: root });

interface Walk {
  readonly root: string;
  /** A tree that gets the same directories, and links to the files. */
  readonly to?: string;
  /** The tree whose directories get their time. */
  readonly sealed?: string;
}

/** A part of a walk: some directories, with all below them if `isDeep`. */
export interface Share extends Walk {
  /** Relative paths; '.' is the tree itself. */
  readonly directories: readonly string[];
  readonly isDeep: boolean;
}

/** Fewer directories are not divided among threads. Their subdirectories are listed first. */
const enoughDirectories = 64;
const sharesPerTree = 16;

/** @returns the number of files. */
async function walkInShares(pool: WorkerPool, walk: Walk): Promise<number> {
  let files = 0;
  let directories: readonly string[] = ['.'];
  while (directories.length > 0 && directories.length < enoughDirectories) {
    const level = await pool.do({ do: 'walk', ...walk, directories, isDeep: false });
    files += level.files;
    directories = level.directories;
  }
  const size = Math.ceil(directories.length / sharesPerTree);
  const shares: Promise<TaskResult>[] = [];
  for (let at = 0; at < directories.length; at += size) {
    const share = directories.slice(at, at + size);
    shares.push(pool.do({ do: 'walk', ...walk, directories: share, isDeep: true }));
  }
  for (const share of await Promise.all(shares)) files += share.files;
  return files;
}

/** @returns the number of files, and the subdirectories that it has not entered. */
export function walkShare({ root, to, sealed, directories, isDeep }: Share): TaskResult {
  const waiting = [...directories];
  const found: string[] = [];
  let files = 0;
  for (let at = waiting.pop(); at !== undefined; at = waiting.pop()) {
    for (const entry of readdirSync(`${root}/${at}`, { withFileTypes: true })) {
      const path = `${at}/${entry.name}`;
      if (entry.isFile()) {
        if (to) linkFile(`${root}/${path}`, `${to}/${path}`);
        files += 1;
      } else if (entry.isDirectory()) {
        if (to) mkdirSync(`${to}/${path}`, { mode: 0o755 });
        (isDeep ? waiting : found).push(path);
      }
    }
    // All its entries exist now, and later changes in subdirectories do not affect its time.
    if (sealed) utimesSync(`${sealed}/${at}`, directoryTime, directoryTime);
  }
  return { files, directories: found };
}

const unlinkableCodes = ['EMLINK', 'EPERM', 'ENOTSUP', 'ENOSYS'];

/**
 * Copies a file if it cannot be linked. A file in very many trees may reach the maximum number of
 * links. Some file systems have no links, and the kernel may refuse links to files of another user.
 */
export function linkFile(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch (error) {
    if (!hasCode(error, unlinkableCodes)) throw error;
    copyFileSync(from, to);
    const { mtime } = statSync(from);
    utimesSync(to, mtime, mtime);
  }
}
