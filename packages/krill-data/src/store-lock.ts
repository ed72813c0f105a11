import { mkdir, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, runCommand } from '@krillmanager/host';
import { listCas } from './cas.ts';
import { layout } from './layout.ts';

/** flock's exit code if the time is over. */
const stillHeld = 1;

/**
 * Holds the lock that Krill's own threads take for a whole store. It works only in Krill's container,
 * because the locks are on a tmpfs there.
 */
export async function withStoreLock<T>(
  data: string,
  store: string,
  signal: AbortSignal,
  use: () => Promise<T>,
): Promise<T> {
  const directory = join(process.env['KRILL_LOCK_DIR'] ?? join(data, layout.locks), store);
  await mkdir(directory, { recursive: true });
  await using file = await open(join(directory, 'lockfile.lock'), 'a');
  // The lock belongs to the open file, so it stays after flock has exited.
  const lock = () =>
    runCommand(['flock', '--timeout=1', '0'], { stdin: file.fd, accept: [stillHeld] });
  do signal.throwIfAborted();
  while ((await lock()).exitCode === stillHeld);
  return await use();
}

/** Deleted CAs leave some, and so do typing errors. */
const maxStrayLocks = 1000;

/**
 * An unpatched Krill makes a lock for each CA that anybody asks for, and never removes it.
 * @returns how many were removed
 */
export async function dropStrayLocks(data: string): Promise<number> {
  const directory = join(data, layout.locks, layout.cas);
  const entries = await orWhenMissing([], readdir(directory, { withFileTypes: true }));
  if (entries.length <= maxStrayLocks) return 0;
  const cas = new Set(await listCas(data));
  const stray = entries.filter((each) => each.isDirectory() && !cas.has(each.name));
  if (stray.length <= maxStrayLocks) return 0;
  for (const { name } of stray) await rm(join(directory, name), { recursive: true, force: true });
  return stray.length;
}
