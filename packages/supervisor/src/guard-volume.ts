/**
 * Checks the shared volume before Krill starts. A `StartRefusal` keeps Krill stopped, and tells the
 * operator why.
 *
 * Invariant: Krill starts only on this cluster's volume, and never on data that has been replaced.
 */

import { randomUUID } from 'node:crypto';
import { readdir, rm, stat, statfs, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { field, onVolume, paths, recordOf } from '@krillmanager/core';
import { errorCode, orWhenMissing } from '@krillmanager/host';
import type { KrillPaths } from './paths.ts';
import { readVolumeRecord } from './records.ts';
import { StartRefusal } from './refusal.ts';
import type { Supervision } from './supervision.ts';

/** Krill's directory as the operator sees it. */
export const hostPath = `${paths.volume}/${onVolume.krill}`;

/** FUSE_SUPER_MAGIC of statfs(2): GlusterFS mounts are FUSE mounts. */
const fuseMagic = 0x65735546;

/** Whether the path is on a FUSE mount, as the volume is. */
export const isOnFuse = async (path: string): Promise<boolean> =>
  (await statfs(path)).type === fuseMagic;

/** The sentinel file names the volume's cluster. Its other fields must not block a start. */
const sentinelSchema = recordOf(() => ({ id: field.text }));

/** @throws StartRefusal unless this cluster prepared the directory for Krill on its volume. */
export async function assertOwnVolume({
  paths: krillPaths,
  clusterId,
  isVolume,
}: Pick<Supervision, 'paths' | 'clusterId' | 'isVolume'>): Promise<void> {
  if (!(await isVolume(krillPaths.krill))) {
    throw new StartRefusal('krill-off-volume', 'its directory is not on the replicated volume', {
      todo: 'see why the volume is not mounted on this node: "krillmanager logs agent"; the files in its place are kept',
    });
  }
  const sentinel = await readVolumeRecord(krillPaths.sentinel, sentinelSchema);
  if (sentinel === null) {
    throw new StartRefusal(
      'krill-unprepared',
      'the volume has no sentinel: nothing was prepared for Krill here',
      { todo: 'run "krillmanager init"' },
    );
  }
  if (sentinel.id !== clusterId) {
    throw new StartRefusal(
      'krill-foreign-volume',
      `the volume belongs to cluster ${sentinel.id}, not ${clusterId}`,
      {
        todo: `if ${hostPath}/guard was restored from there, remove its cluster.json and run "krillmanager init"; else find out which volume is mounted ("gluster volume info", "findmnt") and mount that of this cluster`,
      },
    );
  }
}

/**
 * Another node may just have replaced Krill's data, and renamed the old directory to `data-TIME`.
 * While a process on this node uses that directory, the GlusterFS client still resolves `data` to
 * it. Krill would then load the old data.
 * @throws Error in that case. This container's mounts are stale, too, so a new one must start
 */
export async function assertDataNotStale({ krill, data }: KrillPaths): Promise<void> {
  const inodeOf = async (path: string) =>
    (await orWhenMissing(null, stat(path, { bigint: true })))?.ino;
  const dataInode = await inodeOf(data);
  if (dataInode === undefined) return;
  for (const name of await readdir(krill)) {
    if (/^data-\d/.test(name) && (await inodeOf(`${krill}/${name}`)) === dataInode) {
      throw new Error(`this node still takes ${name} for Krill's data: starting again`);
    }
  }
}

/**
 * Tries a write. The volume reports the free space of its fullest brick, but the other bricks may
 * still be enough for a quorum.
 */
export async function hasFreeSpace({ state }: KrillPaths): Promise<boolean> {
  const guardDirectory = dirname(state);
  try {
    await writeFile(join(guardDirectory, `${probePrefix}${randomUUID()}`), 'room', { flush: true });
    return true;
  } catch (error) {
    if (isDiskFull(error)) return false;
    throw error;
  } finally {
    // Earlier probes are removed, too: a file that reached only one brick cannot be deleted until
    // it is healed.
    const probeFiles = (await readdir(guardDirectory).catch(() => [])).filter((name) =>
      name.startsWith(probePrefix),
    );
    for (const name of probeFiles)
      await rm(join(guardDirectory, name), { force: true }).catch(() => undefined);
  }
}

const probePrefix = '.room.';

export const isDiskFull = (error: unknown): boolean =>
  ['ENOSPC', 'EDQUOT'].includes(errorCode(error) ?? '');
