import { linkSync, lstatSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { krillUid, onVolume, paths } from '@krillmanager/core';
import { confinedFiles, syncFileSystem, withoutLinks } from '@krillmanager/host';
import { gfidLinkOf, uuidOf } from '../brick/brick-layout.ts';

interface Directories {
  readonly brick: string;
  readonly volume: string;
}

/**
 * Hard-links files of Krill's data into the restored data, in this node's brick. Through the volume,
 * each link costs several round trips. All bricks get the same links, so GlusterFS has nothing to heal
 * (docs/adr/0038). The calls are synchronous, so this runs as a job.
 * @returns the paths of `onVolume.restoreLinks` that it has left out
 */
export async function linkInBrick(
  { brick, volume }: Directories = paths,
  uid: number = krillUid,
): Promise<readonly string[]> {
  const list = await confinedFiles(volume).read(onVolume.restoreLinks);
  if (list === null) throw new Error(`the volume has no ${onVolume.restoreLinks}`);
  return withoutLinks(brick, (view) => linkListed(view, list, uid));
}

/** Krill could replace the list. So only its own files are linked, and only into the restored data. */
async function linkListed(brick: string, list: string, uid: number): Promise<readonly string[]> {
  const skippedPaths: string[] = [];
  for (const line of list.split('\n')) {
    const [, id = '', path = ''] = /^([\da-f]{32}) (.+)$/.exec(line) ?? [];
    if (id === '' || normalize(`/${path}`) !== `/${path}`) throw new Error(`"${line}" is no link`);
    // By its GFID, because Krill may have replaced the file at that path.
    const file = gfidLinkOf(brick, uuidOf(id));
    const stats = lstatSync(file, { throwIfNoEntry: false });
    if (stats?.isFile() && stats.uid === uid && (stats.mode & 0o777) === 0o600)
      linkSync(file, join(brick, onVolume.krillRestored, path));
    else skippedPaths.push(path);
  }
  await syncFileSystem(brick);
  return skippedPaths;
}
