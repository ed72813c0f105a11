import { minuteMs, mirrorsOnly, missingModules } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { hasSettings, settingsOf } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** An origin may get another rsync module at any time. A mirror's krillsync lists them. */
export const checkRsyncModules = ({ served }: TaskPorts): Task => ({
  name: 'rsync-modules',
  roles: mirrorsOnly,
  everyMs: 0,
  timeoutMs: 5 * minuteMs,
  isNeeded: hasSettings,
  run: async (view) => {
    const moduleFault = missingModules((await served.health())['modules'], settingsOf(view));
    return { faults: moduleFault ? [moduleFault] : [] };
  },
});
