import { membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { isRunning } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** Swarm never brings back a service that was removed, so `status` must not advise to wait. */
export const checkKrillService = ({ swarm }: TaskPorts): Task => ({
  name: 'krill-service',
  roles: membersOnly,
  runsOn: 'leader',
  everyMs: 20_000,
  timeoutMs: 5 * minuteMs,
  isNeeded: isRunning,
  run: async () => {
    const exists = (await swarm.services()).some(({ name }) => name === 'krill');
    return exists ? {} : { status: { lacksKrillService: true } };
  },
});
