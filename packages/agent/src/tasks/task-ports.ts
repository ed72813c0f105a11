import type { AuditTaskPorts } from '@krillmanager/audit/tasks/ports';
import type { BackupTaskPorts } from '@krillmanager/backup/tasks/ports';
import type {
  ClusterSettings,
  Fault,
  NodeStatus,
  ServiceName,
  SingletonSpec,
} from '@krillmanager/core';
import type { HealthTaskPorts } from '@krillmanager/health/task-ports';
import type { LogTaskPorts } from '@krillmanager/logs/tasks';
import type { Machine } from '@krillmanager/machine/machine';
import type { StorageTaskPorts } from '@krillmanager/storage/tasks/ports';
import type { TlsTaskPorts } from '@krillmanager/tls/tasks/ports';
import type { ClusterLink } from '../cluster/cluster-link.ts';
import type { Automation } from '../events/automation.ts';
import type { View } from '../reconcile/view.ts';
import type { AgentState } from './state.ts';

/** All that the agent gives its tasks. simulation/src/simulated-tasks.ts has the fakes. */
export type TaskPorts = AuditTaskPorts &
  BackupTaskPorts &
  HealthTaskPorts &
  LogTaskPorts &
  StorageTaskPorts &
  TlsTaskPorts &
  Pick<Machine, 'swarm' | 'docker' | 'krill' | 'server' | 'firewall'> & {
    readonly peers: Pick<Machine['peers'], 'serverPair'>;
    readonly network: Pick<
      Machine['network'],
      'reaches' | 'routes' | 'listening' | 'listenerUids' | 'countConnections'
    >;
    readonly storage: Pick<Machine['storage'], 'brickState'>;
    readonly state: Readonly<AgentState>;
    readonly actions: Automation;
    readonly link: Pick<ClusterLink, 'health'> & {
      /** @returns why Krill cannot run on this node */
      readonly follow: (view: View) => Promise<readonly Fault[]>;
    };
    /** As this release specifies Krill. */
    readonly krillSpec: (clusterId: string, settings: ClusterSettings) => SingletonSpec;
    /** Starts a container from this release's image. @returns why that fails, or null */
    readonly tryImage: (service: ServiceName) => Promise<string | null>;
    /** The node's current status; null before the first observation. */
    readonly status: () => Promise<NodeStatus | null>;
  };
