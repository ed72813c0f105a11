import { rename } from 'node:fs/promises';
import {
  type Clock,
  type HostFiles,
  minuteMs,
  onVolume,
  paths,
  rootOnly,
} from '@krillmanager/core';
import { runCommand, timeInName, withoutLinks } from '@krillmanager/host';

/**
 * Saves Krill's data before a heal overwrites it. The other bricks were reverted to a snapshot, so only
 * this one has the later changes.
 */
export async function saveOutvoted(local: HostFiles, clock: Clock): Promise<void> {
  // A second copy could be of a brick that the others have begun to overwrite.
  if ((await local.list(paths.outvoted)).length > 0) return;
  const partialDir = `${paths.outvoted}.partial`;
  await local.remove(partialDir);
  await local.directory(partialDir, { ...rootOnly, mode: 0o700 });
  const copy = `${partialDir}/data-${timeInName(new Date(clock.now()))}`;
  await withoutLinks(paths.brick, (view) =>
    runCommand(['cp', '-rp', `${view}/${onVolume.krillData}`, copy], { timeoutMs: 5 * minuteMs }),
  );
  await local.sync(copy);
  await rename(partialDir, paths.outvoted);
  await local.sync(paths.outvoted);
}
