import {
  agentReports,
  krillPortOf,
  membersOnly,
  minuteMs,
  paths,
  readableToAll,
} from '@krillmanager/core';
import { hasSettings, settingsOf } from '../reconcile/view.ts';
import type { Task } from './task.ts';
import type { TaskPorts } from './task-ports.ts';

/** Lets Krill's supervisor tell a failover from a start after all nodes were down. */
export function recordKrillSeen({ answers, local }: Pick<TaskPorts, 'answers' | 'local'>): Task {
  let isSeen = false;
  return {
    name: 'krill-seen',
    roles: membersOnly,
    everyMs: 1000,
    deadlineMs: minuteMs,
    isNeeded: (view) => !isSeen && hasSettings(view),
    run: async (view) => {
      const settings = settingsOf(view);
      const found = await Promise.all(
        settings.nodes.map((ip) => answers(ip, krillPortOf(settings))),
      );
      if (!found.includes(true)) return;
      await local.write(`${paths.heartbeats}/${agentReports.krillSeen}`, '', readableToAll);
      isSeen = true;
    },
  };
}
