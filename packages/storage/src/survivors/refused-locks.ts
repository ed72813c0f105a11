/** Finds what keeps the volume from opening a lock file. That has to be repaired without the lock. */
import { dirname } from 'node:path';
import { krillLockFiles, onVolume, volumeLockFiles } from '@krillmanager/core';
import type { AreaRepair } from './plan-repair.ts';
import { type Bricks, type Difference, isBlamedFor } from './survivor.ts';

const clusterLocks = volumeLockFiles(onVolume.lock);
const krillLocks = krillLockFiles(onVolume.krillGuard);

/** Whether the path is one of these files, or a directory above one. */
const leadsTo = (files: readonly string[], path: string): boolean =>
  files.some((file) => `${file}/`.startsWith(`${path}/`));

/** The volume refuses a name with two GFIDs, and one that less than a quorum of the bricks has. */
function hasRefusedName({ survivors, absent }: Bricks, { path, wanted, found }: Difference) {
  if (found !== undefined) return found.gfid !== wanted?.gfid;
  const holders = survivors.filter(({ entries }) => entries.has(path));
  return 2 * holders.length <= survivors.length + absent.size;
}

/** The volume also refuses an entry for which each brick with content is blamed. */
const hasNoReadableBrick = ({ survivors }: Bricks, path: string): boolean =>
  survivors.every((brick) => brick.isArbiter || isBlamedFor(survivors, brick, path));

export function isClusterLockRefused(bricks: Bricks, repairs: readonly AreaRepair[]): boolean {
  const isBlocking = (each: Difference): boolean =>
    leadsTo(clusterLocks, each.path) && hasRefusedName(bricks, each);
  return (
    repairs.some(({ differences }) => differences.some(isBlocking)) ||
    [dirname(onVolume.lock), ...clusterLocks].some((path) => hasNoReadableBrick(bricks, path))
  );
}

/** @returns the part of a repair that makes Krill's locks usable; null if they are usable */
export function repairOfKrillLocks(bricks: Bricks, repair: AreaRepair): AreaRepair | null {
  const isBlocking = (each: Difference): boolean =>
    leadsTo(krillLocks, each.path) && hasRefusedName(bricks, each);
  const differences = repair.differences.filter(isBlocking);
  const overruledPaths = repair.overruledPaths.filter(
    (path) => leadsTo(krillLocks, path) && hasNoReadableBrick(bricks, path),
  );
  const isBlocked =
    differences.length > 0 || overruledPaths.length > 0 || repair.restorations.some(isBlocking);
  return isBlocked ? { ...repair, differences, overruledPaths } : null;
}
