import { lstatSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { onVolume, paths } from '@krillmanager/core';
import { withoutLinks } from '@krillmanager/host';
import { gfidLinkOf } from '../brick-layout.ts';
import { readGfids } from '../read-gfids.ts';

/** Removes all files of the restored data from this brick. After a failure, the bricks may have different ones. */
export const unlinkInBrick = ({ brick }: { readonly brick: string } = paths): Promise<void> =>
  withoutLinks(brick, unlinkRestored);

async function unlinkRestored(brick: string): Promise<void> {
  if (!lstatSync(join(brick, onVolume.krillRestored), { throwIfNoEntry: false })) return;
  for (const [path, id] of await readGfids(brick, onVolume.krillRestored)) {
    const stats = lstatSync(join(brick, path));
    if (!stats.isFile()) continue;
    rmSync(join(brick, path));
    // The only other hard link is its GFID link.
    if (stats.nlink === 2) rmSync(gfidLinkOf(brick, id), { force: true });
  }
}
