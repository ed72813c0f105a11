import type { NodeStatus } from '@krillmanager/core';
import type { SchedulerPorts } from '@krillmanager/tasks';
import type { ClusterLink } from '../cluster/cluster-link.ts';
import type { Machine } from '../machine/machine.ts';
import type { Probes } from './probes.ts';
import type { Shared } from './shared.ts';

type MachinePorts = Pick<
  Machine,
  | 'role'
  | 'files'
  | 'local'
  | 'clock'
  | 'swarm'
  | 'pool'
  | 'glusterd'
  | 'containers'
  | 'brick'
  | 'storageTls'
  | 'units'
  | 'certificates'
  | 'volumeLock'
  | 'memoryOf'
  | 'backUp'
  | 'compareCopies'
  | 'audit'
  | 'uploadLogs'
  | 'obtainCertificate'
  | 'reviewHold'
>;

/** All that tasks can use. A task picks its part, so its test needs no more. */
export interface TaskPorts extends MachinePorts, Omit<SchedulerPorts, 'clock'>, Probes {
  readonly shared: Shared;
  readonly link: Pick<ClusterLink, 'follow' | 'health' | 'polls' | 'seen' | 'sharesTime'>;
  readonly release: () => string;
  /** The node's present status; null before the first look. */
  readonly status: () => Promise<NodeStatus | null>;
  /** Writes a line to the agent's log. */
  readonly say: (line: string) => void;
}
