import { fault, isFresh, membersOnly, minuteMs, timeoutsMs, volumeName } from '@krillmanager/core';
import type { Findings, Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** A write of Krill changes the number for a moment. That is no progress. */
const returnTimeoutMs = 2 * minuteMs;

const standstillFault = fault(
  'copies-not-healing',
  `all bricks run, but their healing has stood still for ${timeoutsMs.heal / minuteMs} minutes`,
  `take no server away. "gluster volume heal ${volumeName} info" lists the files that wait`,
);

/** Starts self-heal daemons that have ended, which glusterd does not. Names a heal that stands still. */
export function keepHealing({ pool, monotonicMs, actions, state }: StorageTaskPorts): Task {
  let standstill: { entries: number | null; sinceMs: number; seenMs: number } | null = null;

  const startDaemons = async (): Promise<void> => {
    if (!actions.permits('heal-restart')) return;
    // If glusterd is busy, the next check tries again.
    const hasStarted = await pool.startHealing(volumeName).catch(() => false);
    if (hasStarted) actions.record('heal-restart', 'started a self-heal daemon that had exited');
  };

  const run = async (): Promise<Findings> => {
    const [bricks, nowMs] = [state.storage.bricks, monotonicMs()];
    const hasEnded = standstill !== null && !isFresh(nowMs - standstill.seenMs, returnTimeoutMs);
    if (hasEnded || bricks?.healPending === 0) standstill = null;
    // A brick that is down is a fault of its own.
    if (bricks !== null && bricks.online === bricks.count && bricks.healPending !== 0) {
      standstill ??= { entries: bricks.healPending, sinceMs: nowMs, seenMs: nowMs };
      if (standstill.entries === bricks.healPending) standstill.seenMs = nowMs;
      await startDaemons();
    }
    return standstill !== null && standstill.seenMs - standstill.sinceMs >= timeoutsMs.heal
      ? { faults: [standstillFault] }
      : {};
  };
  return {
    name: 'healing',
    roles: membersOnly,
    everyMs: minuteMs / 4,
    timeoutMs: 10 * minuteMs,
    run,
  };
}
