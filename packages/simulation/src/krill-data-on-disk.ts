import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type KrillData, krillUid, onVolume, type VolumeFiles } from '@krillmanager/core';
import { filesBelow } from '@krillmanager/host';
import { exportAtQuietMoment, openKrillData } from '@krillmanager/krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { VolumeTree } from './volume-tree.ts';

const owner = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
const krills = { mode: 0o600, uid: krillUid, gid: krillUid };

/** Writes the simulated volume to a real directory. */
async function writeTree(tree: VolumeTree | null, volume: string): Promise<void> {
  if (tree === null) throw new Error('the volume does not answer');
  for (const path of tree.directories.keys()) await mkdir(join(volume, path), { recursive: true });
  for (const [path, { content }] of tree.files) {
    await mkdir(dirname(join(volume, path)), { recursive: true });
    await writeFile(join(volume, path), content);
  }
}

/**
 * The real code for Krill's files. It works on a copy of the simulated volume, and what it stages
 * goes back through `files`. So a command can die in the middle of it.
 */
export function krillDataOn(tree: () => VolumeTree | null, files: VolumeFiles): KrillData {
  const onDisk = async <T>(use: (real: KrillData, volume: string) => Promise<T>): Promise<T> => {
    const volume = temporaryDirectory();
    try {
      await writeTree(tree(), volume);
      return await use(openKrillData(volume, files, { owner }), volume);
    } finally {
      await rm(volume, { recursive: true });
    }
  };
  const staging = (
    change: (real: KrillData) => Promise<void>,
    staged: string = onVolume.krillRestored,
  ): Promise<void> =>
    onDisk(async (real, volume) => {
      await change(real);
      await files.remove(staged);
      for (const file of await filesBelow(join(volume, staged))) {
        const path = `${staged}/${file}`;
        await files.write(path, await readFile(join(volume, path), 'utf8'), krills);
      }
    });
  return {
    ...openKrillData('/nowhere', files),
    publishedObjects: () => onDisk((real) => real.publishedObjects()),
    version: () => onDisk((real) => real.version()),
    stage: (...given) => staging((real) => real.stage(...given)),
    raiseFormer: (former, times) => staging((real) => real.raiseFormer(former, times), former),
    outdateChanged: (sinceMs) => staging((real) => real.outdateChanged(sinceMs)),
  };
}

/** What a backup is made of. @param volume an empty directory */
export async function backupSourceOf(tree: VolumeTree | null, volume: string) {
  await writeTree(tree, volume);
  return { krill: exportAtQuietMoment(join(volume, onVolume.krillData)), volume };
}
