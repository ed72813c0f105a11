import { join } from 'node:path';
import {
  type KrillData,
  krillUid,
  onVolume,
  readableToAll,
  type SharedFiles,
  type VolumeFiles,
} from '@krillmanager/core';
import {
  filesBelow,
  orWhenMissing,
  readText,
  withoutLinks,
  writeAtomically,
} from '@krillmanager/host';
import { readRepository } from '../repository.ts';
import { listPublishingTasks } from '../tasks.ts';
import { readKrillVersion } from '../version.ts';
import { askParentsSoon } from './ask-parents-soon.ts';
import { beginSession } from './begin-session.ts';
import { type Owner, putData } from './put-data.ts';
import { outdateChanged, raiseManifests } from './raise-manifests.ts';

interface Options {
  readonly owner?: Owner;
  readonly shared?: SharedFiles;
  /** Krill's current data, where it is quickest to read, in a view without links. Default: on the volume. */
  readonly readable?: () => Promise<string>;
}

/** @param volume the mount point of the volume that `files` reads and writes */
export function openKrillData(
  volume: string,
  files: VolumeFiles,
  { owner = { uid: krillUid, gid: krillUid }, shared, readable }: Options = {},
): KrillData {
  const current = (view: string): string => join(view, onVolume.krillData);
  const restored = (view: string): string => join(view, onVolume.krillRestored);
  const readCurrent = async <T>(read: (data: string) => Promise<T>): Promise<T> =>
    readable ? read(await readable()) : withoutLinks(volume, (view) => read(current(view)));
  return {
    publishingTasks: (nowMs) => listPublishingTasks(files, nowMs),
    publishedObjects: async () => (await readCurrent(readRepository))?.objects ?? new Set(),
    stage: async ({ data, madeAtMs }, times, progress) => {
      await readCurrent((latest) => raiseManifests(data, latest, { madeAtMs, ...times }));
      await beginSession(data);
      await askParentsSoon(data, times.nowMs);
      await withoutLinks(volume, (view) => putData(data, restored(view), owner, progress, shared));
    },
    outdateChanged: (sinceMs) =>
      withoutLinks(volume, (view) => outdateChanged(restored(view), current(view), sinceMs)),
    raiseFormer: (former, times) =>
      // There is no other copy of these files.
      withoutLinks(volume, (view) =>
        raiseManifests(
          join(view, former),
          current(view),
          { ...times, madeAtMs: times.nowMs },
          (path, content) => writeAtomically(path, content, { ...owner, mode: 0o600 }),
        ),
      ),
    readSecret: async ({ secrets }, path) =>
      secrets === undefined ? null : orWhenMissing(null, readText(join(secrets, path))),
    version: () => withoutLinks(volume, (view) => readKrillVersion(current(view))),
    putTrustAnchor: async ({ trustAnchor }) => {
      for (const name of await orWhenMissing([], filesBelow(trustAnchor))) {
        const text = await readText(join(trustAnchor, name));
        await files.write(`${onVolume.trustAnchor}/${name}`, text, readableToAll);
      }
    },
  };
}
