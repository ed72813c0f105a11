import type {
  Containers,
  Fault,
  Glusterd,
  KrillCapabilities,
  NodeStatus,
  StoragePool,
  Units,
  VolumeMount,
} from '@krillmanager/core';
import type { NamedLock } from '@krillmanager/host';
import type { TaskPorts } from '@krillmanager/tasks';
import type { HealBacklog } from '../brick/heal-backlog.ts';
import type { OwnBrick } from '../brick/own-brick.ts';
import type { SynchronousDirectories } from '../brick/synchronous-directories.ts';
import type { OwnStorageTls } from '../glusterd/storage-tls.ts';
import type { KeyPorts } from '../keys/key-ports.ts';
import type { BrickSeed } from '../seed/brick-seed.ts';
import type { RunningBricks } from '../survivors/running-bricks.ts';

export interface StorageTaskPorts extends TaskPorts {
  readonly pool: StoragePool;
  readonly glusterd: Glusterd;
  readonly brick: OwnBrick;
  readonly keys: KeyPorts;
  readonly backlog: HealBacklog;
  /** @returns whether the interval has changed */
  readonly setHealSweeps: (interval: 'usual' | 'hourly') => Promise<boolean>;
  readonly mount: VolumeMount;
  readonly readClientMemory: () => Promise<NonNullable<NodeStatus['volumeClient']>>;
  readonly volumeLock: (command: string) => NamedLock;
  readonly containers: Containers;
  /** A planned stop of Krill's container: its open calls finish. The Swarm starts the next one. */
  readonly stopKrill: (containerId: string) => Promise<void>;
  readonly brickSeed: BrickSeed;
  readonly storageTls: OwnStorageTls;
  readonly units: Units;
  readonly checkReverts: () => Promise<{ readonly hasSilentPeer: boolean } | null>;
  readonly admissionFaults: () => readonly Fault[];
  readonly findBricks: () => Promise<RunningBricks>;
  readonly syncGlusterdWrites: () => Promise<void>;
  readonly krillCan: () => Promise<KrillCapabilities>;
  /** Krill's directory in this node's brick. */
  readonly krillOnBrick: SynchronousDirectories;
}
