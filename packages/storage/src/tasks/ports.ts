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
  readonly brickSeed: BrickSeed;
  readonly mount: VolumeMount;
  readonly volumeLock: (command: string) => NamedLock;
  readonly storageTls: OwnStorageTls;
  readonly containers: Containers;
  readonly units: Units;
  readonly storage: {
    readonly backlog: HealBacklog;
    /** @returns whether the interval has changed */
    readonly setHealSweeps: (interval: 'usual' | 'hourly') => Promise<boolean>;
    readonly syncGlusterdWrites: () => Promise<void>;
    readonly readClientMemory: () => Promise<NonNullable<NodeStatus['volumeClient']>>;
    /** Krill's directory in this node's brick. */
    readonly krillOnBrick: SynchronousDirectories;
  };
  readonly krill: {
    /** A planned stop of Krill's container: its open calls finish. The Swarm starts the next one. */
    readonly stop: (containerId: string) => Promise<void>;
    readonly capabilities: () => Promise<KrillCapabilities>;
  };
  readonly survivors: { readonly find: () => Promise<RunningBricks> };
  readonly reverts: { readonly check: () => Promise<{ readonly hasSilentPeer: boolean } | null> };
  readonly admission: { readonly faults: () => readonly Fault[] };
}
