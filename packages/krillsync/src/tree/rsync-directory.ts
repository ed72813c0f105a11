import {
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import { syncDirectory } from '../durable.ts';
import { KrillsyncError } from '../krillsync-error.ts';
import type { RsyncSetup, Setup } from '../setup.ts';

/** The prefix of our incomplete or unwanted entries in the rsync directory. */
export const temporaryPrefix = '.krillsync-';
const treePattern = /^session_([0-9a-f-]{36})_serial_([0-9]+)(?:_r[0-9]+)?$/i;

/** The name of the tree that `current` points to, even if that tree does not exist. */
export function currentTree(dir: string): string | undefined {
  try {
    return readlinkSync(join(dir, 'current'));
  } catch {
    return undefined;
  }
}

/**
 * The name of a tree's directory, as in krill-sync. If files of a tree are missing, it is made
 * again with a suffix, because the served tree is never changed.
 */
export const treeName = ({ session, serial }: Version, attempt: number): string =>
  `session_${session}_serial_${serial}${attempt === 0 ? '' : `_r${attempt}`}`;

/** Undefined if it is not the name of a tree. */
export function versionOf(name: string): Version | undefined {
  const [, session, serial] = treePattern.exec(name) ?? [];
  if (session === undefined) return undefined;
  return { session: session.toLowerCase(), serial: Number(serial) };
}

/** When `current` may change again, in ms since 1970. The link's own time shows its last change. */
export function switchDueAt(setup: Pick<Setup, 'now'>, { dir, everyMs }: RsyncSetup): number {
  const stats = lstatSync(join(dir, 'current'), { throwIfNoEntry: false });
  if (!stats?.isSymbolicLink() || stats.mtimeMs > setup.now()) return 0;
  return stats.mtimeMs + everyMs;
}

export const currentVersion = ({ dir }: RsyncSetup): Version | undefined =>
  versionOf(currentTree(dir) ?? '');

/**
 * Changes `current`. rsyncd resolves the link when a client connects, so connected clients keep
 * their tree.
 * @returns whether it has changed.
 */
export function switchTree(dir: string, name: string): boolean {
  if (currentTree(dir) === name) return false;
  const path = join(dir, 'current');
  if (lstatSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    const why = 'is a directory; move it away, because krillsync needs a link there';
    throw new KrillsyncError('local', `${path} ${why}`);
  }
  // A relative link, because the servers may see this directory under another path.
  const temporaryPath = join(dir, `${temporaryPrefix}current`);
  rmSync(temporaryPath, { force: true });
  symlinkSync(name, temporaryPath);
  renameSync(temporaryPath, path);
  syncDirectory(dir);
  return true;
}

export async function clearTemporary(
  dir: string,
  keptNames: readonly string[] = [],
): Promise<void> {
  for (const name of namesIn(dir)) {
    if (!name.startsWith(temporaryPrefix) || keptNames.includes(name)) continue;
    await rm(join(dir, name), { recursive: true, force: true });
  }
}

/** Renames the tree first, so that a partly removed one does not count as a tree. */
export async function removeTree(dir: string, name: string): Promise<void> {
  const temporaryPath = join(dir, `${temporaryPrefix}gone`);
  await rm(temporaryPath, { recursive: true, force: true });
  renameSync(join(dir, name), temporaryPath);
  await rm(temporaryPath, { recursive: true });
}

export const treesIn = (dir: string): readonly string[] =>
  namesIn(dir).filter((name) => treePattern.test(name));

const namesIn = (dir: string): readonly string[] => (existsSync(dir) ? readdirSync(dir) : []);
