import { allRoles, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from './task-ports.ts';

/** Takes the events of other processes, and saves those that the disk did not take at once. */
export const keepEvents = ({
  actions,
  collectEvents,
}: Pick<TaskPorts, 'actions' | 'collectEvents'>): Task => ({
  name: 'events',
  roles: allRoles,
  everyMs: minuteMs,
  timeoutMs: 5 * minuteMs,
  run: async () => {
    await collectEvents();
    await actions.save();
  },
});
