// Finds the split-brains that a write leaves if it misses its quorum, e.g. on full disks. GlusterFS never heals them.
import { readdir, realpath } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { minuteMs } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { ownVolume, startVolumeChild, volumeError } from '../volume/volume-child.ts';
import { gfidLinkOf, indexOf } from './brick-layout.ts';

/**
 * The entries of the directories with an unfinished change. There GlusterFS trusts no brick, so it
 * cannot choose between two files of one name.
 */
export async function listDirtyDirectories(brick: string): Promise<readonly string[]> {
  const root = await realpath(brick);
  const entriesOf = async (gfid: string): Promise<readonly string[]> => {
    const directory = await realpath(gfidLinkOf(brick, gfid));
    return (await readdir(directory)).map((name) => relative(root, join(directory, name)));
  };
  const dirtyGfids = await orWhenMissing([], readdir(indexOf(brick, 'dirty')));
  // The index also has files, and entries that are gone.
  const entries = await Promise.all(dirtyGfids.map((gfid) => entriesOf(gfid).catch(() => [])));
  return entries.flat().filter((path) => !path.startsWith('.glusterfs'));
}

/** A lookup fails with EIO for a file in split-brain, and with ENOTCONN below a directory in split-brain. */
const refusalCodes: readonly unknown[] = ['EIO', 'ENOTCONN'];

/** The files whose lookup the volume refuses. If all bricks run, they are in split-brain. */
export async function refusedFiles(
  files: readonly string[],
  volume = ownVolume,
): Promise<readonly string[]> {
  if (files.length === 0) return [];
  const child = startVolumeChild(volume.child);
  const isRefused = async (file: string): Promise<boolean> => {
    const request = { op: 'lookUp', args: [file] } as const;
    const reply = (await child.ask(request, minuteMs)) ?? { failed: 'no answer within a minute' };
    if ('failed' in reply) throw volumeError(volume.root, request, reply.failed);
    return refusalCodes.includes(reply.value);
  };
  try {
    const refusedPaths: string[] = [];
    for (const file of files) {
      if (!(await isRefused(file))) continue;
      // If the root is refused too, the client has lost the volume, and its errors prove nothing.
      if (await isRefused('')) return [];
      refusedPaths.push(file);
    }
    return refusedPaths;
  } finally {
    child.kill('all files are looked up');
  }
}
