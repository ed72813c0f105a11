import { mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';

/**
 * Gives `use` an empty directory that only this user can read, and removes it afterwards. Commands
 * that were killed have left theirs, perhaps with private keys: it removes those, too.
 */
export async function withWorkDirectory<T>(
  parent: string,
  use: (work: string) => Promise<T>,
): Promise<T> {
  await mkdir(parent, { recursive: true });
  // Other servers may use the same directory.
  const prefix = `.krillmanager-${hostname()}-`;
  for (const name of await readdir(parent)) {
    const pid = name.startsWith(prefix) ? Number.parseInt(name.slice(prefix.length), 10) : 0;
    if (pid > 0 && !isRunning(pid)) await rm(join(parent, name), { recursive: true, force: true });
  }
  const work = await mkdtemp(join(parent, `${prefix}${process.pid}-`));
  try {
    return await use(work);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}
