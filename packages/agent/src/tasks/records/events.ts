import { allRoles, dayMs, minuteMs } from '@krillmanager/core';
import { archiveCommands } from '@krillmanager/logs/events/command-archive';
import { failsAfter, publishedSettings, selfOf, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** Takes the events of other processes, and saves those that the disk did not take at once. */
export const keepEvents = ({ actions, collectEvents }: TaskPorts): Task => ({
  name: 'events',
  roles: allRoles,
  everyMs: minuteMs,
  run: async () => {
    await collectEvents();
    await actions.save();
  },
});

/** Copies this node's events of commands to the volume, as soon as there is a new one. */
export const keepCommands = ({ actions, files, clock }: TaskPorts): Task => ({
  name: 'commands',
  everyMs: dayMs,
  isNeeded: (view) => publishedSettings(view) !== null,
  dependsOn: () => String(actions.commandCount()),
  run: async (view) => {
    const self = selfOf(view);
    if (self !== null) await archiveCommands(files, actions.read, self, clock.now());
  },
  // Nothing is lost meanwhile, and the volume's faults have their own reports.
  retryMs: minuteMs,
  explain: failsAfter(60 * minuteMs, 'commands'),
});
