import { join } from 'node:path';
import type { SharedFiles } from '@krillmanager/core';
import {
  type KrillData,
  krillUid,
  onVolume,
  readableToAll,
  type VolumeFiles,
} from '@krillmanager/core';
import { filesBelow, orWhenMissing, readText, writeAtomically } from '@krillmanager/host';
import { readRepository } from '../repository.ts';
import { listPublishingTasks } from '../tasks.ts';
import { readKrillVersion } from '../version.ts';
import { beginSession } from './begin-session.ts';
import { type Owner, putData } from './put-data.ts';
import { outdateChanged, raiseManifests } from './raise-manifests.ts';

interface Options {
  readonly owner?: Owner;
  readonly shared?: SharedFiles;
  /** Krill's present data, where it is quickest to read. Default: on the volume. */
  readonly readable?: () => Promise<string>;
}

/** @param volume the mount point of the volume that `files` reads and writes */
export function openKrillData(
  volume: string,
  files: VolumeFiles,
  {
    owner = { uid: krillUid, gid: krillUid },
    shared,
    readable = async () => join(volume, onVolume.krillData),
  }: Options = {},
): KrillData {
  const present = join(volume, onVolume.krillData);
  const restored = join(volume, onVolume.krillRestored);
  return {
    publishingTasks: (nowMs) => listPublishingTasks(files, nowMs),
    publishedObjects: async () => (await readRepository(await readable()))?.objects ?? new Set(),
    stage: async ({ data, madeAtMs }, times, progress) => {
      await raiseManifests(data, await readable(), { madeAtMs, ...times });
      await beginSession(data);
      await putData(data, restored, owner, progress, shared);
    },
    outdateChanged: (sinceMs) => outdateChanged(restored, present, sinceMs),
    raiseFormer: (former, times) =>
      // There is no other copy of these files.
      raiseManifests(
        join(volume, former),
        present,
        { ...times, madeAtMs: times.nowMs },
        (path, content) => writeAtomically(path, content, { ...owner, mode: 0o600 }),
      ),
    readSecret: async ({ secrets }, path) =>
      secrets === undefined ? null : orWhenMissing(null, readText(join(secrets, path))),
    version: () => readKrillVersion(present),
    putTrustAnchor: async ({ trustAnchor }) => {
      for (const name of await orWhenMissing([], filesBelow(trustAnchor))) {
        const text = await readText(join(trustAnchor, name));
        await files.write(`${onVolume.trustAnchor}/${name}`, text, readableToAll);
      }
    },
  };
}
