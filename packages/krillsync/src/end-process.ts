import { setTimeout as sleep } from 'node:timers/promises';

const graceMs = 1000;
const pollMs = 20;

/** Whether libuv's threads have file system calls that run or wait. */
const isInFileSystem = (): boolean =>
  process.getActiveResourcesInfo().some((resource) => resource.startsWith('FSReq'));

/**
 * Ends the process now. A normal exit waits for libuv's threads, and one of them may hang in a
 * network file system. So after a second of grace, the process kills itself with SIGKILL, and the
 * exit code is lost.
 */
export async function endProcess(code: number): Promise<never> {
  const until = performance.now() + graceMs;
  while (isInFileSystem() && performance.now() < until) await sleep(pollMs);
  if (isInFileSystem()) process.kill(process.pid, 'SIGKILL');
  process.exit(code);
}
