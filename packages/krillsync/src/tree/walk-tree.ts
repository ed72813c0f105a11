import { type Dirent, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { yieldToEvents } from '@krillmanager/rrdp/yield-to-events';
import type { WorkerPool } from './thread-pool.ts';
import type { TaskResult, Walk } from './walk-batch.ts';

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
