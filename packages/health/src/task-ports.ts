import type { Actions, Ip, Pause, PeerQueries } from '@krillmanager/core';
import type { StorageTaskPorts } from '@krillmanager/storage/tasks/ports';
import type { TaskPorts } from '@krillmanager/tasks';
import type { HealthReadings } from './readings.ts';

export interface HealthTaskPorts extends TaskPorts, HealthReadings {
  readonly actions: Actions & {
    readonly offerPause: (pause: Pause) => Promise<void>;
    readonly awaitPeers: (isWaiting: boolean) => void;
  };
  readonly askPeer: PeerQueries['report'];
  /** Whether this TCP port accepts a connection. */
  readonly answers: (ip: Ip, port: number) => Promise<boolean>;
  readonly checkReverts: StorageTaskPorts['checkReverts'];
}
