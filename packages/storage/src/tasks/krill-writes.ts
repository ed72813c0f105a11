import { dayMs, hourMs, minuteMs } from '@krillmanager/core';
import { hasSettings, type NodeView, settingsOf, type Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** An unpatched Krill never calls fsync. So the kernel syncs its writes on each brick (docs/adr/0031). */
export function syncKrillWrites({ release, krill, storage }: StorageTaskPorts): Task {
  const chooseChange = async (view: NodeView): Promise<'set' | 'clear' | null> => {
    if (!(await krill.capabilities()).syncsWrites) return 'set';
    // During an upgrade, the Krill of the former release still runs.
    return settingsOf(view).release === release() ? 'clear' : null;
  };
  return {
    name: 'krill-writes',
    everyMs: dayMs,
    retryMs: minuteMs,
    timeoutMs: hourMs,
    isNeeded: hasSettings,
    dependsOn: async (view) =>
      `${settingsOf(view).release} ${await storage.krillOnBrick.identity()}`,
    run: async (view) => {
      const change =
        (await storage.krillOnBrick.identity()) === null ? null : await chooseChange(view);
      if (change !== null) await storage.krillOnBrick[change]();
      return {};
    },
  };
}
