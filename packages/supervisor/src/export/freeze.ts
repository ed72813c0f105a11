import { readdir, readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Freeze } from '@krillmanager/krill-data';
import type { KrillProcess } from '../krill/krill-process.ts';

/** The longest freeze. Krill's clients wait meanwhile; its health check and NGINX have longer timeouts. */
const timeoutMs = 10_000;
const pollIntervalMs = 5;

/**
 * Freezes Krill with SIGSTOP, so that its files are as after a power cut. Krill resumes after
 * `timeoutMs` at the latest.
 */
export const freezeOf =
  (krill: Pick<KrillProcess, 'pid' | 'freeze' | 'thaw'>): Freeze =>
  async () => {
    let isFrozen = true;
    const release = (): boolean => {
      clearTimeout(timer);
      krill.thaw();
      const wasFrozen = isFrozen;
      isFrozen = false;
      return wasFrozen;
    };
    const timer = setTimeout(release, timeoutMs);
    krill.freeze();
    try {
      // A thread that writes to the volume stops only when that write has returned.
      while (isFrozen && !(await isStopped(`/proc/${krill.pid}`))) await pause(pollIntervalMs);
      return { release };
    } catch (error) {
      release();
      throw error;
    }
  };

/** @throws Error if the process has exited */
async function isStopped(process: string): Promise<boolean> {
  const threads = await readdir(`${process}/task`);
  const states = await Promise.all(
    threads.map(async (thread) => {
      const stat = await readFile(`${process}/task/${thread}/stat`, 'utf8').catch(() => ') X');
      return stat.charAt(stat.lastIndexOf(')') + 2);
    }),
  );
  // T is stopped; X and Z have exited. Under strace, a stopped thread is in state t, and never in T.
  // It may then finish one more call, because t is also the state at the start of a traced call.
  return states.every((state) => ['T', 't', 'X', 'Z'].includes(state));
}
