/**
 * Checks our files and directories against a table of their owners, modes and needs, with one path in each row. It
 * makes one system call for each row, starts no program and walks no directory. Paths on the shared volume are read on
 * the local brick, because the volume may hang, and shows only one of the bricks.
 */
import { constants } from 'node:fs';
import { access, lstat } from 'node:fs/promises';
import {
  describeWrongPermissions,
  type OwnedPath,
  ownedPaths,
  type PathNeeds,
  type PathProblem,
  pathNeeds,
  paths,
} from '@krillmanager/core';
import { errorCode, orWhenMissing } from '../files/read-text.ts';

export interface PathScope {
  /** Whether this server has a complete brick. Without one, the rows of the volume are left out. */
  readonly hasBrick: boolean;
  /** For tests: the directory that stands for "/". */
  readonly prefix?: string;
}

const isOnVolume = (path: string): boolean => path.startsWith(`${paths.volume}/`);

export const rowsIn = ({ hasBrick }: PathScope): readonly OwnedPath[] =>
  ownedPaths.filter(({ path }) => hasBrick || !isOnVolume(path));

/** Where a path of the table is read. */
export function readablePath(path: string, { prefix = '' }: PathScope): string {
  if (isOnVolume(path)) return `${prefix}${paths.brick}${path.slice(paths.volume.length)}`;
  // With the slash, it is the directory of the release, and not our link to it.
  return `${prefix}${path}${path === paths.release ? '/' : ''}`;
}

/** Null if it is missing, or is no file or directory. */
export async function statEntry(path: string) {
  const stats = await orWhenMissing(null, lstat(path));
  return stats?.isFile() || stats?.isDirectory() ? stats : null;
}

/** A path that cannot be read is left out: a failing disk has its own faults, and `init` must replace it. */
export async function inspectPaths(scope: PathScope): Promise<readonly PathProblem[]> {
  const problems: PathProblem[] = [];
  // One after the other, so that a hanging disk blocks only one of the few file threads.
  for (const { path, needs: kind } of pathNeeds) {
    const what = kind && (await checkNeed[kind](readablePath(path, scope)).catch(() => null));
    if (kind && what) problems.push({ path, kind, what });
  }
  for (const row of rowsIn(scope)) {
    const path = readablePath(row.path, scope);
    const stats = await statEntry(path).catch(() => null);
    const what = stats && describeWrongPermissions(row, stats);
    if (what) problems.push({ path, kind: 'permissions', what });
  }
  return problems;
}

const accessError = (path: string, mode: number) => access(path, mode).then(() => null, errorCode);

const checkNeed: Readonly<
  Record<NonNullable<PathNeeds['needs']>, (path: string) => Promise<string | null>>
> = {
  'no-link': async (path) =>
    (await lstat(path)).isSymbolicLink() ? 'is a symbolic link, which systemd refuses' : null,
  execute: async (path) => {
    const isRefused = (await accessError(path, constants.X_OK)) === 'EACCES';
    const isExecutable = isRefused && ((await lstat(path)).mode & 0o111) === 0o111;
    return isExecutable ? 'cannot be run, because its file system is mounted with noexec' : null;
  },
  write: async (path) => {
    const code = await accessError(path, constants.W_OK);
    if (code === 'EROFS') return 'is on a read-only file system';
    return code === 'EPERM' ? 'is immutable' : null;
  },
};
