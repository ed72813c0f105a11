/**
 * Keeps a long absence of a brick cheap. GlusterFS heals nothing until all bricks are connected, but
 * it would examine the whole backlog every 10 s. At the return, it would visit each file name ever used.
 *
 * Invariant: while all bricks are connected, or the backlog is small, GlusterFS works as configured.
 */
import { count, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** A sweep of fewer entries takes a fraction of a second. */
const largeBacklog = 100;

export function absentBrickTasks(ports: StorageTaskPorts): readonly Task[] {
  const { isDegraded, log, state, storage, survivors } = ports;
  let absentIds: readonly string[] = [];

  const findAbsentIds = async (): Promise<readonly string[]> => {
    // glusterd may count a brick that is shut out as online.
    if (state.storage.allRun && !isDegraded()) return [];
    if (!(await storage.backlog.hasAtLeast(largeBacklog))) return [];
    const bricks = await survivors.find();
    // A client that does not answer gives no information.
    return bricks.running.size === 0 ? absentIds : [...bricks.absent.values()];
  };

  const paceSweeps: Task = {
    name: 'heal-sweeps',
    everyMs: 0,
    run: async () => {
      absentIds = await findAbsentIds();
      const isAbsent = absentIds.length > 0;
      if (await storage.setHealSweeps(isAbsent ? 'hourly' : 'usual'))
        log(`self-heal sweeps ${isAbsent ? 'hourly while a brick is away' : 'as usual again'}`);
      return {};
    },
  };

  const orderFullHeals: Task = {
    name: 'full-heals',
    everyMs: 10 * minuteMs,
    timeoutMs: 15 * minuteMs,
    isNeeded: () => absentIds.length > 0,
    run: async () => {
      for (const id of absentIds) {
        const markedCount = await storage.backlog.orderFullHeals(id);
        if (markedCount > 0)
          log(`ordered ${count(markedCount, 'full heal')} of directories for ${id}`);
      }
      return {};
    },
  };
  return [paceSweeps, orderFullHeals];
}
