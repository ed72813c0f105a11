import { fault, membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** `init` has checked `krill.files`. But without this, a later loss would show only at a failover. */
export const checkKrillFiles = ({ server: { missingFiles } }: TaskPorts): Task => ({
  name: 'krill-files',
  roles: membersOnly,
  everyMs: minuteMs,
  timeoutMs: 5 * minuteMs,
  run: async ({ localState: { settings } }) => {
    const missingPaths = await missingFiles(settings?.krill.files ?? []);
    if (missingPaths.length === 0) return {};
    const what = `Krill cannot fail over to this node: it lacks ${missingPaths.join(', ')} of krill.files`;
    return { faults: [fault('krill-files-missing', what, 'put it there, as on the other nodes')] };
  },
});
