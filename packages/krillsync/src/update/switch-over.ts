import { renameSync, rmSync, statSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { filesOf, type Offer } from '@krillmanager/rrdp/notification';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { refuse } from '@krillmanager/rrdp/source-error';
import { compressedSuffix, showUri } from '@krillmanager/rrdp/uri';
import { makeDirectories, replaceFile, syncDirectory } from '../durable.ts';
import { hasCode, messageOf } from '../krillsync-error.ts';
import type { Setup } from '../setup.ts';
import { readOffer } from '../source/source.ts';
import type { ReadyTree } from '../tree/build-tree.ts';
import { switchTree } from '../tree/rsync-directory.ts';
import type { StagedFile, VersionFiles } from './rrdp-directory.ts';
import { stagingIn } from './staging.ts';

/**
 * Places the files, waits for all nodes, then switches rsync and finally the notification.
 *
 * @returns whether clients get something new.
 */
export async function switchOver(
  setup: Setup,
  served: Offer | undefined,
  files: VersionFiles,
  bytes: Buffer,
  ready: ReadyTree | undefined,
): Promise<boolean> {
  const { rrdpDir, rsync, barrier, stop } = setup;
  const { session, serial } = files.notification;
  const isSame = served?.bytes.equals(bytes) === true;
  const ownTime = isSame ? shownTime(setup) : Math.max(sourceTime(files), shownTime(setup) + 1);
  // Some clients send If-Modified-Since with the time of their last fetch, and ignore an answer that is not
  // later. So a notification is dated after the last second in which this server gave out the one before it.
  const earliest = () => (served && !isSame ? Math.floor(setup.now() / 1000) + 1 : 0);
  // If the source reuses the path of a served file, clients would see a wrong hash. So that file is
  // replaced at the last moment, together with the notification.
  const inUse = new Set(served ? filesOf(served.notification).map(({ path }) => path) : []);
  const { late = [], early = [] } = Object.groupBy(files.staged, ({ path }) =>
    inUse.has(path) ? 'late' : 'early',
  );
  placeFiles(rrdpDir, early);
  const hasMoved = async (): Promise<boolean> => {
    const { notification: offered } = await readOffer(setup.source, setup.notification);
    return offered.session !== session || offered.serial !== serial;
  };
  const time = await barrier.staged(
    { session, serial, time: ownTime },
    { stop, hasMoved, earliest },
  );
  const isNewTree = rsync && ready ? switchTree(rsync.dir, ready.name) : false;
  placeFiles(rrdpDir, late);
  if (isSame) return isNewTree;
  const temporaryPath = join(stagingIn(rrdpDir), 'notification');
  replaceFile(notificationPath(setup), bytes, temporaryPath, time);
  return true;
}

/**
 * Tells the other servers what clients get here. If one of them has shown this version later, the
 * notification gets its time. So Last-Modified and ETag are the same on all.
 */
export function announceShown(setup: Setup, { session, serial }: Version): void {
  const { barrier, now } = setup;
  const proposal = { session, serial, time: shownTime(setup) };
  const time = barrier.agreedTime?.(proposal) ?? proposal.time;
  if (time > proposal.time) utimesSync(notificationPath(setup), now() / 1000, time);
  barrier.shown?.({ ...proposal, time });
}

/** When the source made this version: the time of its delta, or else of its snapshot. */
function sourceTime({ notification: { deltas, snapshot }, pathOf }: VersionFiles): number {
  return secondsOf(pathOf(deltas[0] ?? snapshot)) ?? 0;
}

type Directories = Pick<Setup, 'rrdpDir' | 'notification'>;

const notificationPath = ({ rrdpDir, notification }: Directories): string =>
  join(rrdpDir, notification.fileName);

/**
 * The time of the notification that clients get now; -1 if there is none. Each version gets a later
 * one. Otherwise a client would get 304 for it.
 */
export const shownTime = (setup: Directories): number => secondsOf(notificationPath(setup)) ?? -1;

function secondsOf(path: string): number | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats && Math.floor(stats.mtimeMs / 1000);
}

/** An older file has the path of a directory or the reverse, or a name is too long. */
const pathClashCodes = ['EEXIST', 'ENOTDIR', 'EISDIR', 'ENAMETOOLONG'];

/** Moves staged files to their public paths. The notification names them later. */
function placeFiles(rrdpDir: string, staged: readonly StagedFile[]): void {
  const directories = new Set<string>();
  for (const { at, path, uri } of staged) {
    const target = join(rrdpDir, path);
    try {
      makeDirectories(dirname(target));
      // If the source reuses this path, the old compressed copy has other content.
      rmSync(target + compressedSuffix, { force: true });
      renameSync(at, target);
    } catch (error) {
      if (!hasCode(error, pathClashCodes)) throw error;
      throw refuse(`URI ${showUri(uri)} cannot have a place here: ${messageOf(error)}`);
    }
    directories.add(dirname(target));
  }
  for (const directory of directories) syncDirectory(directory);
}
