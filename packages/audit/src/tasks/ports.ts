import type { TaskPorts } from '@krillmanager/tasks';

export interface AuditTaskPorts extends TaskPorts {
  readonly krill: {
    /** Makes this CA in Krill contact its parents now, to learn its current resources. */
    readonly refreshParents: (ca: string) => Promise<void>;
  };
}
