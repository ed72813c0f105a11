import { readdir, readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Freeze } from '@krillmanager/krill-data';
import type { KrillProcess } from '../krill/krill-process.ts';

/** Krill's clients wait meanwhile. Its health check and NGINX are more patient than this. */
const timeoutMs = 10_000;
const pollIntervalMs = 5;

/** Stops Krill as a power cut would, but for a moment. Krill goes on after `timeoutMs` at the latest. */
export const freezeOf =
  (krill: Pick<KrillProcess, 'pid' | 'freeze' | 'thaw'>, proc = '/proc'): Freeze =>
  async () => {
    let still = true;
    const release = (): boolean => {
      clearTimeout(late);
      krill.thaw();
      const wasFrozen = still;
      still = false;
      return wasFrozen;
    };
    const late = setTimeout(release, timeoutMs);
    krill.freeze();
    try {
      // A thread that writes to the volume stops only after this call.
      while (still && !(await isStopped(`${proc}/${krill.pid}`))) await pause(pollIntervalMs);
      return { release };
    } catch (error) {
      release();
      throw error;
    }
  };

/** @throws Error if the process has ended */
async function isStopped(process: string): Promise<boolean> {
  const threads = await readdir(`${process}/task`);
  const states = await Promise.all(
    threads.map(async (thread) => {
      const stat = await readFile(`${process}/task/${thread}/stat`, 'utf8').catch(() => ') X');
      return stat.charAt(stat.lastIndexOf(')') + 2);
    }),
  );
  // Stopped, or ended. Under strace, as in the drill, a stopped thread is in state t, and never in T.
  // It may then finish one more call, because t is also the state at the start of a traced call.
  return states.every((state) => ['T', 't', 'X', 'Z'].includes(state));
}
