import { copyFileSync, linkSync, mkdirSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { hasCode } from '../krillsync-error.ts';
import { directoryTime } from './tree-writer.ts';

export interface Walk {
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

export interface TaskResult {
  /** The number of files written, linked or counted, or the change in their number. */
  readonly files: number;
  /** Directories that are left for other tasks. */
  readonly directories: readonly string[];
}
