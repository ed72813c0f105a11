import { hasSettings, settingsOf, type View } from '@krillmanager/agent/reconcile/view';
import type { TaskPorts } from '@krillmanager/agent/tasks/task-ports';
import { dayMs, hourMs, membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';

type Ports = Pick<TaskPorts, 'krillCan' | 'krillOnBrick' | 'release'>;

/** An unpatched Krill never calls fsync. So the kernel syncs its writes on each brick (docs/adr/0031). */
export function syncKrillWrites({ krillCan, krillOnBrick, release }: Ports): Task {
  const wanted = async (view: View): Promise<'set' | 'clear' | null> => {
    if (!(await krillCan()).syncsWrites) return 'set';
    // During an upgrade, the Krill of the former release still runs.
    return settingsOf(view).release === release() ? 'clear' : null;
  };
  return {
    name: 'krill-writes',
    roles: membersOnly,
    everyMs: dayMs,
    retryMs: minuteMs,
    deadlineMs: hourMs,
    isNeeded: hasSettings,
    dependsOn: async (view) => `${settingsOf(view).release} ${await krillOnBrick.identity()}`,
    run: async (view) => {
      const change = (await krillOnBrick.identity()) === null ? null : await wanted(view);
      if (change !== null) await krillOnBrick[change]();
      return {};
    },
  };
}
