import { mkdtempSync, rmSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { onExit } from 'signal-exit';
import { isProcessRunning } from '../system/is-process-running.ts';

/**
 * Gives `use` an empty directory that only this user can read, and removes it afterwards, also
 * after Ctrl-C. SIGKILL leaves one behind, perhaps with private keys: the next call removes that.
 */
export async function withWorkDirectory<T>(
  parent: string,
  use: (work: string) => Promise<T>,
): Promise<T> {
  await mkdir(parent, { recursive: true });
  await removeAbandonedWork(parent);
  const work = mkdtempSync(join(parent, `${ownPrefix()}${process.pid}-`));
  const stopWatching = onExit(() => removeTree(work));
  try {
    return await use(work);
  } finally {
    removeTree(work);
    stopWatching();
  }
}

/** Other servers may use the same directory. */
const ownPrefix = (): string => `.krillmanager-${hostname()}-`;

/** Removes the work directories of processes that have exited. */
export async function removeAbandonedWork(parent: string): Promise<void> {
  const prefix = ownPrefix();
  for (const name of await readdir(parent)) {
    const pid = name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) : 0;
    if (pid > 0 && !isProcessRunning(pid)) removeTree(join(parent, name));
  }
}

/**
 * Synchronous, which is much faster for Krill's 100,000 files. It retries, because a dying tar may still add a file.
 */
export const removeTree = (path: string): void =>
  rmSync(path, { recursive: true, force: true, maxRetries: 5 });
