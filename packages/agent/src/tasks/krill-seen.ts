import {
  agentReports,
  hasPart,
  type Ip,
  krillPortOf,
  membersOnly,
  minuteMs,
  paths,
  readableToAll,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { hasSettings, settingsOf } from '@krillmanager/tasks';
import type { TaskPorts } from './task-ports.ts';

/** Longer than a failover stalls the volume, and shorter than a revert of the nodes with bricks. */
const lostAfterMs = 20_000;
const file = `${paths.heartbeats}/${agentReports.krillSeen}`;

/** Lets Krill's supervisor tell a failover from a start after all bricks were down. */
export function recordKrillSeen({
  agents,
  answers,
  local,
}: Pick<TaskPorts, 'agents' | 'answers' | 'local'>): readonly Task[] {
  let isSeen = false;
  const usual = { roles: membersOnly, everyMs: 1000, deadlineMs: minuteMs };
  const find: Task = {
    ...usual,
    name: 'krill-seen',
    isNeeded: (view) => !isSeen && hasSettings(view) && view.volume !== null,
    run: async (view) => {
      const settings = settingsOf(view);
      // Another program may have Krill's port.
      const runsKrill = async (ip: Ip): Promise<boolean> =>
        (await answers(ip, krillPortOf(settings))) && hasPart(await agents.status(ip), 'krill');
      const found = await Promise.all(settings.nodes.map(runsKrill));
      if (!found.includes(true)) return;
      await local.write(file, '', readableToAll);
      isSeen = true;
    },
  };
  const forget: Task = {
    ...usual,
    name: 'krill-lost',
    isNeeded: ({ volume }) => volume === null,
    firstAfterMs: lostAfterMs,
    run: async () => {
      await local.remove(file);
      isSeen = false;
    },
  };
  return [find, forget];
}
