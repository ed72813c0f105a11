import { readdir } from 'node:fs/promises';
import { mountAt } from '@krillmanager/host';
import { mountNamespaceOf, processesIn, readProcFile } from './client-process.ts';

/** A killed process that cannot exit because a call on the volume hangs. */
export interface HeldProcess {
  /** Its PID and its start time, because PIDs are reused. */
  readonly id: string;
  readonly name: string;
}

/** PF_EXITING (include/linux/sched.h): the process closes its files, which can hang. */
const exitingFlag = 0x4;
/** The bit of signal 9 in a mask of pending signals. */
const sigkill = 1n << 8n;

/**
 * Killed processes of containers that still wait in the kernel. They count for the volume at
 * `mountPoint` if they see it and their current call cannot be interrupted; more cannot be known.
 * As long as they exist, the volume keeps their locks. The machine's own processes do not count,
 * because they see other file systems too.
 */
export async function heldProcesses(
  mountPoint: string,
  proc = '/proc',
): Promise<readonly HeldProcess[]> {
  const volumeDevice = mountAt(await readProcFile(`${proc}/1/mountinfo`), mountPoint)?.device;
  if (volumeDevice === undefined) return [];
  const namespace = await mountNamespaceOf(`${proc}/1`);
  const processes: HeldProcess[] = [];
  for (const pid of await processesIn(proc)) {
    const leader = parseStat(await readProcFile(`${proc}/${pid}/stat`));
    // Only D (uninterruptible) and Z (zombie) matter. This runs for every process, so no more is read for the rest.
    if (leader === null || !(leader.state === 'D' || leader.state === 'Z')) continue;
    for (const thread of await readdir(`${proc}/${pid}/task`).catch(() => [])) {
      const task = `${proc}/${pid}/task/${thread}`;
      if (!(await isStuckExiting(task)) || (await mountNamespaceOf(task)) === namespace) continue;
      if (!mountsDevice(await readProcFile(`${task}/mountinfo`), volumeDevice)) continue;
      processes.push({ id: `${pid}:${leader.started}`, name: `${leader.name} (${pid})` });
      break;
    }
  }
  return processes;
}

async function isStuckExiting(task: string): Promise<boolean> {
  const stat = parseStat(await readProcFile(`${task}/stat`));
  if (stat?.state !== 'D') return false;
  if ((stat.flags & exitingFlag) !== 0) return true;
  const pendingSignals =
    /^SigPnd:\s*([0-9a-f]+)$/m.exec(await readProcFile(`${task}/status`))?.[1] ?? '0';
  return (BigInt(`0x${pendingSignals}`) & sigkill) !== 0n;
}

/** The device is the third field of a line in mountinfo (proc(5)). */
const mountsDevice = (mountinfo: string, device: string): boolean =>
  mountinfo.split('\n').some((line) => line.split(' ')[2] === device);

/** The name may contain spaces and brackets. The other fields follow the last bracket. */
function parseStat(line: string) {
  const end = line.lastIndexOf(')');
  if (end < 0) return null;
  const fields = line.slice(end + 2).split(' ');
  const [state = '', flags = '0', started = ''] = [fields[0], fields[6], fields[19]];
  const name = line.slice(line.indexOf('(') + 1, end);
  return { name, state, flags: Number(flags), started };
}

/** Limits the checks, because each reads files of every process, and requests may be frequent. */
const checksPerTimeout = 9;

/** Remembers between checks how long each process has been held. */
export function heldWatch(
  findHeld: () => Promise<readonly HeldProcess[]>,
  timeoutMs: number,
  monotonicMs: () => number,
) {
  let processes: readonly HeldProcess[] = [];
  let heldSinceMs = new Map<string, number>();
  let checkedAtMs = Number.NEGATIVE_INFINITY;
  /** Processes that are ignored, because mounting the volume again did not free them. */
  const ignoredIds = new Set<string>();
  return {
    /** The name of a process that has been held for too long; null if there is none. */
    tooLong: async (): Promise<string | null> => {
      const now = monotonicMs();
      if (now - checkedAtMs >= timeoutMs / checksPerTimeout) {
        checkedAtMs = now;
        processes = await findHeld();
        heldSinceMs = new Map(processes.map(({ id }) => [id, heldSinceMs.get(id) ?? now]));
      }
      const isOverdue = ({ id }: HeldProcess): boolean =>
        !ignoredIds.has(id) && now - (heldSinceMs.get(id) ?? now) >= timeoutMs;
      return processes.find(isOverdue)?.name ?? null;
    },
    /** Call it after remounting the volume for these processes. They cause no other remount. */
    done: (): void => {
      for (const id of heldSinceMs.keys()) ignoredIds.add(id);
    },
  };
}
