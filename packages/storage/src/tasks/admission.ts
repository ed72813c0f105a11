import { membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import type { StorageTaskPorts } from './ports.ts';

/** Reports strangers and barred bricks. A timer finds them, and sets the firewall. */
export const reportAdmission = ({ admission }: StorageTaskPorts): Task => ({
  name: 'admission',
  roles: membersOnly,
  everyMs: 0,
  timeoutMs: minuteMs,
  run: async () => ({ faults: admission.faults() }),
});
