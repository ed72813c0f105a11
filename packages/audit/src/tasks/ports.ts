import type { TaskPorts } from '@krillmanager/tasks';

export interface AuditTaskPorts extends TaskPorts {
  /** Lets this CA ask its parents for its resources. */
  readonly refreshParents: (ca: string) => Promise<void>;
}
