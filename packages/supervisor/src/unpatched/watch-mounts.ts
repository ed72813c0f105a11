/**
 * An unpatched Krill has its rsync tree and its locks on tmpfs mounts below its data, on the volume.
 * When a brick is added, removed or replaced, GlusterFS's client gives each directory a new inode,
 * and the kernel detaches those mounts. Only a new container gets them back.
 */
import { readFile } from 'node:fs/promises';
import { krillMemoryMounts } from '@krillmanager/core';
import { mountAt, repeat } from '@krillmanager/host';

/** The reason to stop Krill. */
export class MountsDetached extends Error {
  constructor() {
    super('it needs a new container, as a change of the bricks has detached its tmpfs mounts');
  }
}

/** A supervisor that runs as a plain process has neither the volume nor these mounts. */
export const hasLostMounts = (mountinfo: string): boolean =>
  mountAt(mountinfo, '/var/krill')?.type === 'fuse.glusterfs' &&
  Object.values(krillMemoryMounts).some((path) => mountAt(mountinfo, path) === null);

/** Reads only the kernel's table of mounts, so it costs the volume nothing, and cannot hang. */
export const watchMounts = (stop: AbortController): Promise<void> =>
  repeat(stop.signal, 1000, async () => {
    if (hasLostMounts(await readFile('/proc/self/mountinfo', 'utf8')))
      stop.abort(new MountsDetached());
  });
