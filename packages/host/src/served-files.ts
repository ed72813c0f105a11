import { lstat, readdir, readlink } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type HeldUpdate,
  parseHeldUpdate,
  paths,
  type RepositoryVersion,
  sessionAndSerial,
  snapshotPath,
} from '@krillmanager/core';
import { readHead, readReport } from './files/read-report.ts';

/** The update that krillsync on this node holds; null if there is none. */
export async function readHeldUpdate(
  directory: string = join(paths.publish, 'state'),
  file = 'held.json',
): Promise<HeldUpdate | null> {
  const held = await readReport(join(directory, file));
  // Usually there is none, and a failed validation is slow.
  return 'session' in held ? parseHeldUpdate(held) : null;
}

/** The first tags of a notification contain the version and the snapshot. The rest may be long. */
const headBytes = 4096;
/** A snapshot with a single object is larger: its certificate alone has more than a kilobyte. */
const emptySnapshotBytes = 1000;

/** The path of the snapshot that the notification in this directory names. */
export async function readSnapshotPath(
  rrdp: string,
  notification = 'notification.xml',
): Promise<string> {
  const file = join(rrdp, notification);
  const path = snapshotPath((await readHead(file, headBytes)).text);
  if (path === null) throw new Error(`${file} names no snapshot`);
  return join(rrdp, path);
}

/** Tells whether the repository itself is empty, as that of a new CA without a parent. */
async function servesNoObjects(rrdp: string, notification: string): Promise<boolean> {
  try {
    return (await lstat(await readSnapshotPath(rrdp, notification))).size < emptySnapshotBytes;
  } catch {
    return false;
  }
}

/** The version that NGINX serves here, read from its file; null if there is none. */
export async function readServedVersion(
  file: string = join(paths.publish, 'rrdp/notification.xml'),
): Promise<RepositoryVersion | null> {
  try {
    return sessionAndSerial((await readHead(file, headBytes)).text);
  } catch {
    return null;
  }
}

/** The version that rsyncd serves here; null if there is none. krillsync names each tree by it. */
export async function readRsyncVersion(
  current: string = join(paths.publish, 'rsync/current'),
): Promise<RepositoryVersion | null> {
  const tree = await readlink(current).catch(() => '');
  const [, session, serial] = /^session_([0-9a-f-]{36})_serial_(\d+)/i.exec(tree) ?? [];
  return session === undefined ? null : { session: session.toLowerCase(), serial: Number(serial) };
}

/** What krillsync has written below its directory. */
export const servedBelow = (publish: string) => ({
  rrdp: (notification = 'notification.xml') =>
    readServedVersion(join(publish, 'rrdp', notification)),
  rsync: () => readRsyncVersion(join(publish, 'rsync/current')),
  /** The rsync tree is empty, although the repository is not. */
  lacksTree: async (notification: string): Promise<boolean> =>
    (await readdir(join(publish, 'rsync/current')).catch(() => [])).length === 0 &&
    !(await servesNoObjects(join(publish, 'rrdp'), notification)),
  /** The update that krillsync holds back. `orParked` also counts the hold of a peer from which this node copies. */
  held: async ({ orParked = false } = {}) =>
    (await readHeldUpdate(join(publish, 'state'))) ??
    (orParked ? readHeldUpdate(join(publish, 'state'), 'parked-hold.json') : null),
  health: () => readReport(join(publish, 'state/health.json')),
});

export type ServedFiles = ReturnType<typeof servedBelow>;
