import type { Subject } from '@krillmanager/tasks';
import { auditJob, probeSelfJob, reviewHoldJob } from './jobs.ts';
import { auditTasks } from './tasks/audit.ts';
import { watchHold } from './tasks/hold.ts';
import type { AuditTaskPorts } from './tasks/ports.ts';
import { checkServing } from './tasks/self-probe.ts';

export const auditSubject = {
  tasks: [auditTasks, watchHold, checkServing],
  jobs: [auditJob, reviewHoldJob, probeSelfJob],
} satisfies Subject<AuditTaskPorts>;
