import { type KrillLocks, krillGraceSeconds, onVolume, repairOfBricks } from '@krillmanager/core';
import type { AreaRepair } from './plan-repair.ts';
import { isClusterLockRefused, repairOfKrillLocks } from './refused-locks.ts';
import type { SurvivorPorts } from './running-bricks.ts';
import type { Bricks } from './survivor.ts';

export interface LockContext {
  readonly machine: {
    readonly survivors: SurvivorPorts;
    readonly holdKrill: (timeoutMs: number) => Promise<KrillLocks>;
  };
  readonly lockCluster: (lock: {
    readonly holder: string;
    readonly isLocal: boolean;
  }) => Promise<{ readonly release: () => Promise<void> }>;
  readonly log: (line: string) => void;
}

/**
 * The locks for a repair of the running bricks while one is absent. The cluster's lock keeps commands and other
 * repairs away. Krill's locks keep Krill stopped while its directory changes. Each is taken when it is first needed.
 */
export function repairLocks({ machine, lockCluster, log }: LockContext) {
  let clusterLock: Awaited<ReturnType<typeof lockCluster>> | null = null;
  let krillLocks: KrillLocks | null = null;
  const releaseKrill = async (): Promise<void> => {
    await krillLocks?.release();
    krillLocks = null;
  };
  return {
    /** @returns the repairs that may run now; null if a lock is new, so that the survey is outdated */
    prepare: async (
      bricks: Bricks,
      repairs: readonly AreaRepair[],
    ): Promise<readonly AreaRepair[] | null> => {
      if (clusterLock === null) {
        const isLocal = isClusterLockRefused(bricks, repairs);
        clusterLock = await lockCluster({ holder: repairOfBricks, isLocal });
        return null;
      }
      const krillRepair = repairs.find(({ area }) => area === onVolume.krill);
      if (krillRepair === undefined || krillLocks !== null) return repairs;
      const lockRepair = repairOfKrillLocks(bricks, krillRepair);
      if (lockRepair !== null) return [lockRepair];
      log('Stopping Krill …');
      // The Swarm starts the next Krill, which waits for the locks.
      await machine.survivors.stopKrill();
      krillLocks = await machine.holdKrill(1000 * krillGraceSeconds);
      return null;
    },
    whileHeld:
      (change: SurvivorPorts['change']): SurvivorPorts['change'] =>
      (node, brickChange) => {
        krillLocks?.requireHeld();
        return change(node, brickChange);
      },
    holdsKrill: (): boolean => krillLocks !== null,
    releaseKrill,
    release: async (): Promise<void> => {
      await releaseKrill().finally(() => clusterLock?.release());
    },
  };
}
