import { readFileSync } from 'node:fs';
import { errorCode } from '../files/read-text.ts';

/**
 * False once a process has exited, even if nothing has reaped it. A container's first process often
 * reaps no orphans. A process that /proc hides from this user counts as running while it exists.
 */
export function isProcessRunning(pid: number): boolean {
  if (isZombie(pid)) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return errorCode(error) !== 'ESRCH';
  }
}

/** The state is that of the main thread. Other threads may still write, or hang on the volume. */
function isZombie(pid: number): boolean {
  try {
    return /\nState:\t[ZX].*\nThreads:\t[01]\n/s.test(
      readFileSync(`/proc/${pid}/status`, 'latin1'),
    );
  } catch {
    return false;
  }
}
