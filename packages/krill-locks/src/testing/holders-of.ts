import { readdir, readFile, readlink, stat } from 'node:fs/promises';

/** The pids of all processes on this machine that have the file open. */
export async function holdersOf(file: string): Promise<number[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const open = await Promise.all(pids.map(async (pid) => (await targets(pid)).includes(file)));
  return pids.filter((_, index) => open[index]).map(Number);
}

async function targets(pid: string): Promise<readonly string[]> {
  const fds = await readdir(`/proc/${pid}/fd`).catch(() => []);
  return Promise.all(fds.map((fd) => readlink(`/proc/${pid}/fd/${fd}`).catch(() => '')));
}

/**
 * Kills the holder of a lock, if it has one. A holder lives for two seconds, and on a busy machine
 * `holdersOf` takes longer. So this looks only at processes that have a lock.
 */
export async function killHolderOf(file: string): Promise<boolean> {
  const held = new RegExp(`(\\d+) \\w+:\\w+:${(await stat(file)).ino} `, 'g');
  for (const [, pid = ''] of (await readFile('/proc/locks', 'utf8')).matchAll(held)) {
    if ((await targets(pid)).includes(file) && killed(Number(pid))) return true;
  }
  return false;
}

function killed(pid: number): boolean {
  try {
    return process.kill(pid, 'SIGKILL');
  } catch {
    return false;
  }
}
