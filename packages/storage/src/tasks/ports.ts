import type { Glusterd, KrillCapabilities, StoragePool, Units } from '@krillmanager/core';
import type { TaskPorts } from '@krillmanager/tasks';
import type { OwnBrick } from '../brick/own-brick.ts';
import type { SynchronousDirectories } from '../brick/synchronous-directories.ts';
import type { OwnStorageTls } from '../glusterd/storage-tls.ts';
import type { BrickSeed } from '../seed/brick-seed.ts';
import type { RunningBricks } from '../survivors/running-bricks.ts';

export interface StorageTaskPorts extends TaskPorts {
  readonly pool: StoragePool;
  readonly glusterd: Glusterd;
  readonly brick: OwnBrick;
  readonly brickSeed: BrickSeed;
  readonly storageTls: OwnStorageTls;
  readonly units: Units;
  readonly checkReverts: () => Promise<{ readonly hasSilentPeer: boolean } | null>;
  readonly findBricks: () => Promise<RunningBricks>;
  readonly syncGlusterdWrites: () => Promise<void>;
  readonly krillCan: () => Promise<KrillCapabilities>;
  /** Krill's directory in this node's brick. */
  readonly krillOnBrick: SynchronousDirectories;
}
