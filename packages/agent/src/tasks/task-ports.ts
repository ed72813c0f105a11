import type { AuditTaskPorts } from '@krillmanager/audit/tasks/ports';
import type { BackupTaskPorts } from '@krillmanager/backup/tasks/ports';
import type { Fault, NodeStatus } from '@krillmanager/core';
import type { LogTaskPorts } from '@krillmanager/logs/tasks';
import type { StorageTaskPorts } from '@krillmanager/storage/tasks/ports';
import type { TlsTaskPorts } from '@krillmanager/tls/tasks/ports';
import type { ClusterLink } from '../cluster/cluster-link.ts';
import type { Automation } from '../events/automation.ts';
import type { Machine } from '../machine/machine.ts';
import type { View } from '../reconcile/view.ts';
import type { Probes } from './probes.ts';
import type { Readings } from './readings.ts';

type SubjectPorts = AuditTaskPorts &
  BackupTaskPorts &
  LogTaskPorts &
  StorageTaskPorts &
  TlsTaskPorts;

/** All that the agent gives its tasks. A task picks its part, so its test needs no more. */
export type TaskPorts = SubjectPorts &
  Probes &
  Readings &
  Pick<Machine, 'swarm' | 'containers' | 'memoryOf'> & {
    readonly actions: Automation;
    readonly link: Pick<ClusterLink, 'health'> & {
      /** @returns why Krill cannot run on this node */
      readonly follow: (view: View) => Promise<readonly Fault[]>;
    };
    /** The node's present status; null before the first observation. */
    readonly status: () => Promise<NodeStatus | null>;
  };
