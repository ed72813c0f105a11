import { dayMs, hourMs, membersOnly, minuteMs } from '@krillmanager/core';
import type { NodeView, Task } from '@krillmanager/tasks';
import { hasSettings, settingsOf } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** An unpatched Krill never calls fsync. So the kernel syncs its writes on each brick (docs/adr/0031). */
export function syncKrillWrites({
  release,
  krill,
  storage: { krillOnBrick },
}: StorageTaskPorts): Task {
  const chooseChange = async (view: NodeView): Promise<'set' | 'clear' | null> => {
    if (!(await krill.capabilities()).syncsWrites) return 'set';
    // During an upgrade, the Krill of the former release still runs.
    return settingsOf(view).release === release() ? 'clear' : null;
  };
  return {
    name: 'krill-writes',
    roles: membersOnly,
    everyMs: dayMs,
    retryMs: minuteMs,
    timeoutMs: hourMs,
    isNeeded: hasSettings,
    dependsOn: async (view) => `${settingsOf(view).release} ${await krillOnBrick.identity()}`,
    run: async (view) => {
      const change = (await krillOnBrick.identity()) === null ? null : await chooseChange(view);
      if (change !== null) await krillOnBrick[change]();
      return {};
    },
  };
}
