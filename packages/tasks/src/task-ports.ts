import type {
  Actions,
  Agents,
  Clock,
  HostFiles,
  RecordFiles,
  Role,
  VolumeFiles,
} from '@krillmanager/core';
import type { ServedFiles } from '@krillmanager/host';
import type { Jobs } from './job.ts';
import type { Link } from './link.ts';
import type { SchedulerPorts } from './scheduler.ts';
import type { SharedState } from './state.ts';

/**
 * What every task can use. Each subject adds its own adapters in its `tasks/ports.ts`.
 * `state`, `link` and every function without a promise read memory. The other ports ask the server.
 */
export interface TaskPorts extends SchedulerPorts {
  readonly state: Readonly<SharedState>;
  readonly role: Role;
  /** The volume, or a mirror's directory. A file is read again only after a change of the brick. */
  readonly files: VolumeFiles & RecordFiles;
  /** This server's own disk. */
  readonly local: HostFiles;
  readonly served: ServedFiles;
  readonly clock: Clock;
  readonly agents: Agents;
  readonly actions: Actions;
  /** Takes the events that jobs, commands and Krill's supervisor have left. Never rejects. */
  readonly collectEvents: () => Promise<void>;
  readonly link: Link;
  readonly jobs: Jobs;
  /** A disk, a brick or a link fails. A client that misses a brick may refuse files that are sound. */
  readonly isDegraded: () => boolean;
  /** The degraded part is shut out, so it no longer slows the volume. */
  readonly hasShutOut: () => boolean;
  readonly release: () => string;
  /** Writes a line to the agent's log. */
  readonly log: (line: string) => void;
}
