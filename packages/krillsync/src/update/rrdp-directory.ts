import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import {
  type DeltaReference,
  type FileReference,
  type Notification,
  type Offer,
  parseNotification,
} from '@krillmanager/rrdp/notification';
import type { RrdpHandler } from '@krillmanager/rrdp/rrdp-scanner';
import { countPublishes, requireEnds, scanFile } from '@krillmanager/rrdp/scan-file';
import { ignoreObjects, type ObjectSink, objectHandler } from '@krillmanager/rrdp/scan-objects';
import type { NotificationUri } from '@krillmanager/rrdp/uri';
import type { Log } from '../command/log.ts';
import { errorCode, messageOf } from '../krillsync-error.ts';
import type { State } from './state.ts';

export function readServed(rrdpDir: string, uri: NotificationUri, log: Log): Offer | undefined {
  const path = join(rrdpDir, uri.fileName);
  try {
    const bytes = readFileSync(path);
    return { notification: parseNotification(path, bytes, uri), bytes };
  } catch (error) {
    const isAbsent = errorCode(error) === 'ENOENT';
    if (!isAbsent) log.warn(`what is served cannot be used: ${messageOf(error)}`);
    return undefined;
  }
}

/** Whether the file is at its public path, with the hash and size that the state has recorded. */
export function isPlaced(rrdpDir: string, { path, hash }: FileReference, state: State): boolean {
  const knownFile = state.files.get(path);
  if (knownFile?.hash !== hash) return false;
  const stats = statSync(join(rrdpDir, path), { throwIfNoEntry: false });
  return stats?.isFile() === true && stats.size === knownFile.size;
}

/** A file of the offered notification that is not yet at its public path. */
export interface StagedFile extends FileReference {
  readonly at: string;
  readonly size: number;
  /** The number of publish elements in it, including similar text in comments. */
  readonly publishes: number;
  readonly hasUnusualPath?: true | undefined;
  /** When the publication server wrote it. Absent if the source does not say. */
  readonly writtenAtMs?: number;
}

export type VersionFiles = ReturnType<typeof versionFiles>;

interface Reading {
  readonly rrdpDir: string;
  readonly rsync?: { readonly skipsBad?: boolean | undefined } | undefined;
  readonly stop: AbortSignal;
}

/** The files of a version. Each is staged or at its public path. */
export function versionFiles(
  { rrdpDir, rsync, stop }: Reading,
  notification: Notification,
  staged: readonly StagedFile[] = [],
) {
  const { session, snapshot } = notification;
  const pathOf = ({ path }: FileReference): string =>
    staged.find((file) => file.path === path)?.at ?? join(rrdpDir, path);
  const defaultSkip: RrdpHandler['skip'] = rsync?.skipsBad ? () => {} : undefined;
  const snapshotHandler = (sink: ObjectSink, skip = defaultSkip): RrdpHandler =>
    objectHandler('snapshot', snapshot.uri, notification, sink, skip);
  /** @throws SourceError if the snapshot's first tag or end is wrong. */
  const requireSnapshotEnds = (): void =>
    requireEnds(pathOf(snapshot), snapshotHandler(ignoreObjects), snapshot.uri);
  return {
    notification,
    requireSnapshotEnds,
    staged,
    pathOf,
    scanDelta: (delta: DeltaReference, sink: ObjectSink): Promise<void> => {
      const handler = objectHandler('delta', delta.uri, { session, serial: delta.serial }, sink);
      return scanFile(pathOf(delta), delta.uri, handler, stop);
    },
    scanSnapshot: (sink: ObjectSink, skip = defaultSkip): Promise<void> =>
      scanFile(pathOf(snapshot), snapshot.uri, snapshotHandler(sink, skip), stop),
    /** Counts without decoding the objects. @throws SourceError if the snapshot's first tag or end is wrong. */
    countObjects: async (): Promise<number> => {
      requireSnapshotEnds();
      const knownCount = staged.find(({ path }) => path === snapshot.path)?.publishes;
      return knownCount ?? (await countPublishes(pathOf(snapshot), stop));
    },
  };
}
