import { fault, isFresh, minuteMs, timeoutsMs, volumeName } from '@krillmanager/core';
import type { Findings, NodeView, Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/**
 * A write of Krill changes the number of unhealed entries for a moment. If the former number returns
 * within this time, the heal has made no progress.
 */
const returnTimeoutMs = 2 * minuteMs;

const stallFault = fault(
  'copies-not-healing',
  `all bricks run, but their heal has made no progress for ${timeoutsMs.heal / minuteMs} minutes`,
  `do not stop a server. "gluster volume heal ${volumeName} info" lists the files that wait`,
);

/** Restarts self-heal daemons that have exited, which glusterd does not do. Reports a heal that has stalled. */
export function keepHealing({ pool, monotonicMs, actions, state }: StorageTaskPorts): Task {
  /** The number of unhealed entries that does not change, and when it was first and last seen. */
  let stall: { entries: number | null; sinceMs: number; seenMs: number } | null = null;

  const startDaemons = async (): Promise<void> => {
    if (!actions.permits('heal-restart')) return;
    // If glusterd is busy, the next check tries again.
    const hasStarted = await pool.startHealing(volumeName).catch(() => false);
    if (hasStarted) actions.record('heal-restart', 'started a self-heal daemon that had exited');
  };

  const run = async (): Promise<Findings> => {
    const [bricks, nowMs] = [state.storage.bricks, monotonicMs()];
    const hasEnded = stall !== null && !isFresh(nowMs - stall.seenMs, returnTimeoutMs);
    if (hasEnded || bricks?.healPending === 0) stall = null;
    // A brick that is down is a fault of its own.
    if (bricks !== null && bricks.online === bricks.count && bricks.healPending !== 0) {
      stall ??= { entries: bricks.healPending, sinceMs: nowMs, seenMs: nowMs };
      if (stall.entries === bricks.healPending) stall.seenMs = nowMs;
      await startDaemons();
    }
    return stall !== null && stall.seenMs - stall.sinceMs >= timeoutsMs.heal
      ? { faults: [stallFault] }
      : {};
  };
  return {
    name: 'healing',
    everyMs: minuteMs / 4,
    timeoutMs: 10 * minuteMs,
    run,
  };
}

/** Whether a heal is pending and can run. None runs while a brick is down or shut out. Counting needs the mount. */
export function isHealing({ isDegraded, state }: StorageTaskPorts, { mount }: NodeView): boolean {
  const { health, allRun } = state.storage;
  return health === 'healing' && allRun && mount.answering && !isDegraded();
}
