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
  const stack = [root];
  for (let directory = stack.pop(); directory !== undefined; directory = stack.pop()) {
    const entries = readdirSync(directory, { withFileTypes: true });
    for (const entry of entries) if (entry.isDirectory()) stack.push(join(directory, entry.name));
    yield { directory, entries };
    await yieldToEvents(stop);
  }
}

/** Creates the new tree `to` with hard links to all files in `from`. @returns their number. */
export async function linkTree(from: string, to: string, pool: WorkerPool): Promise<number> {
  mkdirSync(to, { mode: 0o755 });
  return walkInBatches(pool, { root: from, to, timesIn: to });
}

export const countFiles = (root: string, pool: WorkerPool): Promise<number> =>
  walkInBatches(pool, { root });

/** Sets the mtime of all directories in a complete tree. @returns the number of files. */
export const setDirectoryTimes = (root: string, pool: WorkerPool): Promise<number> =>
  walkInBatches(pool, { root, timesIn: root });

interface Walk {
  readonly root: string;
  /** A tree that gets the same directories, and links to the files. */
  readonly to?: string;
  /** The tree whose directories get the constant mtime, `directoryTime`. */
  readonly timesIn?: string;
}

/** A part of a walk: some directories, with all below them if `isDeep`. */
export interface WalkBatch extends Walk {
  /** Relative paths; '.' is the tree itself. */
  readonly directories: readonly string[];
  readonly isDeep: boolean;
}

/** Fewer directories are not divided among threads. Their subdirectories are listed first. */
const enoughDirectories = 64;
const batchesPerTree = 16;

/** @returns the number of files. */
async function walkInBatches(pool: WorkerPool, walk: Walk): Promise<number> {
  let files = 0;
  let directories: readonly string[] = ['.'];
  while (directories.length > 0 && directories.length < enoughDirectories) {
    const level = await pool.run({ kind: 'walk', ...walk, directories, isDeep: false });
    files += level.files;
    directories = level.directories;
  }
  const size = Math.ceil(directories.length / batchesPerTree);
  const batches: Promise<TaskResult>[] = [];
  for (let at = 0; at < directories.length; at += size) {
    const batch = directories.slice(at, at + size);
    batches.push(pool.run({ kind: 'walk', ...walk, directories: batch, isDeep: true }));
  }
  for (const batch of await Promise.all(batches)) files += batch.files;
  return files;
}

/** @returns the number of files, and the subdirectories that it has not entered. */
export function walkBatch({ root, to, timesIn, directories, isDeep }: WalkBatch): TaskResult {
  const stack = [...directories];
  const subdirectories: string[] = [];
  let files = 0;
  for (let at = stack.pop(); at !== undefined; at = stack.pop()) {
    for (const entry of readdirSync(`${root}/${at}`, { withFileTypes: true })) {
      const path = `${at}/${entry.name}`;
      if (entry.isFile()) {
        if (to) linkFile(`${root}/${path}`, `${to}/${path}`);
        files += 1;
      } else if (entry.isDirectory()) {
        if (to) mkdirSync(`${to}/${path}`, { mode: 0o755 });
        (isDeep ? stack : subdirectories).push(path);
      }
    }
    // All its entries exist now, and later changes in subdirectories do not affect its time.
    if (timesIn) utimesSync(`${timesIn}/${at}`, directoryTime, directoryTime);
  }
  return { files, directories: subdirectories };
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
