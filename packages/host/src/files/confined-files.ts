import { constants } from 'node:fs';
import {
  chmod,
  chown,
  type FileHandle,
  lstat,
  mkdir,
  open,
  readdir,
  rename,
  rmdir,
  unlink,
} from 'node:fs/promises';
import { allEnded, type FileAccess, type VolumeFiles } from '@krillmanager/core';
import { syncNames, writeAtomically } from './host-files.ts';
import { errorCode, orWhenMissing, readOnce, repeatWhileStale } from './read-text.ts';

/**
 * Files below a root, by relative path. Symbolic links are never followed. No descriptor stays open, so
 * that the root can be unmounted between two calls.
 *
 * A directory can be stale while a new brick is filled. Linux would look up a whole path again, but not
 * a descriptor. So each call begins again at the root.
 */
export const confinedFiles = (root: string): VolumeFiles => ({
  read: (path) =>
    orWhenMissing(
      null,
      repeatWhileStale(() => read(root, path)),
    ),
  write: (path, content, access) => repeatWhileStale(() => write(root, path, content, access)),
  directory: (path, access) => repeatWhileStale(() => directory(root, path, access)),
  list: (path) => repeatWhileStale(() => orWhenMissing([], list(root, path))),
  remove: (path) => repeatWhileStale(() => orWhenMissing(undefined, remove(root, path))),
  rename: (path, name) => repeatWhileStale(() => renameEntry(root, path, name)),
});

function split(path: string): { parents: readonly string[]; name: string } {
  const parts = segmentsOf(path);
  const name = parts.at(-1);
  if (name === undefined) throw new Error('the root of the volume is not a file');
  return { parents: parts.slice(0, -1), name };
}

async function read(root: string, path: string): Promise<string> {
  const { parents, name } = split(path);
  await using parent = await enter(root, parents, 'fail');
  return await readOnce(below(parent, name), constants.O_RDONLY | constants.O_NOFOLLOW);
}

async function write(root: string, path: string, content: string, access: FileAccess) {
  const { parents, name } = split(path);
  await using parent = await enter(root, parents, 'make');
  await writeAtomically(below(parent, name), content, access);
}

async function directory(root: string, path: string, { mode, uid, gid }: FileAccess) {
  await using handle = await enter(root, segmentsOf(path), 'make');
  const selfPath = below(handle, '.');
  await chown(selfPath, uid, gid);
  await chmod(selfPath, mode);
}

async function list(root: string, path: string): Promise<string[]> {
  await using opened = await enter(root, segmentsOf(path), 'fail');
  return (await readdir(below(opened, '.'))).toSorted();
}

async function renameEntry(root: string, path: string, newName: string): Promise<void> {
  const { parents, name } = split(path);
  if (segmentsOf(newName).length !== 1) throw new Error(`"${newName}" is not a name`);
  await using parent = await enter(root, parents, 'fail');
  const existing = await orWhenMissing(null, lstat(below(parent, newName)));
  if (existing !== null) throw new Error(`"${newName}" is there already`);
  await rename(below(parent, name), below(parent, newName));
  await syncNames(below(parent, ''));
}

async function remove(root: string, path: string): Promise<void> {
  const { parents, name } = split(path);
  await using parent = await enter(root, parents, 'fail');
  if (await removeBelow(parent, name)) await syncNames(below(parent, ''));
}

/**
 * Empties a directory first. Node's `rm` begins with rmdir(2), and takes ENOENT for success. A new
 * brick gives that answer for a directory that it does not have yet. `rm` also descends by paths, in
 * which the owner may put a link meanwhile.
 * @returns whether it was there
 */
async function removeBelow(parent: FileHandle, name: string, attempts = 3): Promise<boolean> {
  const stats = await orWhenMissing(null, lstat(below(parent, name)));
  if (stats?.isDirectory()) {
    await using opened = await openBelow(parent, name, 'fail');
    const names = await readdir(below(opened, '.'));
    // The descriptor must stay open until all have ended.
    await allEnded(names.map((each) => removeBelow(opened, each)));
  }
  try {
    if (stats !== null)
      await orWhenMissing(undefined, (stats.isDirectory() ? rmdir : unlink)(below(parent, name)));
  } catch (error) {
    if (errorCode(error) !== 'ENOTEMPTY' || attempts === 1) throw error;
    await removeBelow(parent, name, attempts - 1);
  }
  return stats !== null;
}

/** Linux's flag for finding a directory without opening it, which would ask every brick. */
export const O_PATH = 0o10000000;
export const directoryItself = O_PATH | constants.O_DIRECTORY | constants.O_NOFOLLOW;

/**
 * The names in a path below a root; none for the root itself.
 * @throws Error if the path is absolute, or has empty, "." or ".." parts.
 */
export function segmentsOf(path: string): readonly string[] {
  if (path === '') return [];
  const parts = path.split('/');
  const bad = parts.some((part) => ['', '.', '..'].includes(part) || part.includes('\0'));
  if (bad) throw new Error(`"${path}" is not a path below the root of the volume`);
  return parts;
}

/** A descriptor that only names the entry. If that is a link, it names the link itself. */
export async function openConfined(root: string, path: string): Promise<FileHandle> {
  const parts = segmentsOf(path);
  await using parent = await enter(root, parts.slice(0, -1), 'fail');
  return await open(below(parent, parts.at(-1) ?? '.'), O_PATH | constants.O_NOFOLLOW);
}

/** Never follows a link. In place of openat(2), which Node lacks, it uses /proc/self/fd/N. */
async function enter(root: string, parts: readonly string[], missing: 'fail' | 'make') {
  let directory = await open(root, directoryItself);
  for (const part of parts) {
    await using previous = directory;
    directory = await openBelow(previous, part, missing);
  }
  return directory;
}

async function openBelow(parent: FileHandle, name: string, missing: 'fail' | 'make') {
  const path = below(parent, name);
  if (missing === 'make') await makeDirectory(path);
  return await open(path, directoryItself);
}

async function makeDirectory(path: string): Promise<void> {
  try {
    await mkdir(path, 0o755);
  } catch (error) {
    if (errorCode(error) !== 'EEXIST') throw error;
  }
}

/** A path for an entry of exactly this directory, even if the names above it change. */
export const below = ({ fd }: FileHandle, name: string): string => `/proc/self/fd/${fd}/${name}`;
