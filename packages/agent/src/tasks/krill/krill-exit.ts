import { killedWithSupervisor, membersOnly, minuteMs } from '@krillmanager/core';
import { phaseFile } from '@krillmanager/health/failover/krill-calls';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** The supervisor records why Krill has exited, unless it was killed itself. */
export const recordKrillExit = ({ actions, containers, local, krill }: TaskPorts): Task => ({
  name: 'krill-exit',
  roles: membersOnly,
  everyMs: minuteMs / 2,
  timeoutMs: 5 * minuteMs,
  isNeeded: (view) => view.containers !== null,
  run: async () => {
    if ((await krill.readPhase()) === undefined) return;
    const singletons = await containers.singletons();
    if (singletons.some(({ name, running }) => name === 'krill' && running)) return;
    // Krill may have exited in an orderly way meanwhile.
    if ((await krill.readPhase()) === undefined) return;
    await local.remove(phaseFile);
    actions.record('krill-exit', killedWithSupervisor);
  },
});
