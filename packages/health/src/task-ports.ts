import type { Actions, Pause, PeerQueries } from '@krillmanager/core';
import type { StorageTaskPorts } from '@krillmanager/storage/tasks/ports';
import type { TaskPorts } from '@krillmanager/tasks';
import type { HealthState } from './state.ts';

export interface HealthTaskPorts extends TaskPorts {
  readonly state: Readonly<HealthState>;
  readonly actions: Actions & {
    readonly offerPause: (pause: Pause) => Promise<void>;
    readonly awaitPeers: (isWaiting: boolean) => void;
  };
  readonly peers: Pick<PeerQueries, 'report'>;
  readonly network: {
    /** Whether this TCP port accepts a connection. */
    readonly answers: (ip: string, port: number) => Promise<boolean>;
  };
  readonly reverts: StorageTaskPorts['reverts'];
}
