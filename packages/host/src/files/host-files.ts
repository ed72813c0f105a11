import { randomUUID } from 'node:crypto';
import { constants, createReadStream } from 'node:fs';
import {
  chmod,
  chown,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  writeFile,
} from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { FileAccess, FileEncoding, HostFiles } from '@krillmanager/core';
import { runCommand } from '../run.ts';
import { errorCode, orWhenMissing } from './read-text.ts';

/** The machine's own files. Errors are those of the system calls. */
export const hostFiles = (): HostFiles => ({
  read: (path, encoding = 'utf8') => orWhenMissing(null, readFile(path, encoding)),
  write,
  directory,
  list: async (path) => (await orWhenMissing([], readdir(path))).toSorted(),
  remove,
  sync: syncFileSystem,
});

/** A slow disk may have gigabytes to write. */
const syncTimeoutMs = 600_000;

/** Node has no call for a whole file system. */
export async function syncFileSystem(path: string): Promise<void> {
  await runCommand(['sync', '--file-system', path], { timeoutMs: syncTimeoutMs });
}

const wholeTree = { recursive: true, force: true } as const;

async function remove(path: string): Promise<void> {
  try {
    await rm(path, wholeTree);
  } catch (error) {
    if (errorCode(error) !== 'EBUSY') throw error;
    // A disk is mounted there, e.g. for a brick. Only its contents can be removed.
    for (const name of await readdir(path)) await rm(join(path, name), wholeTree);
  }
  await orWhenMissing(undefined, syncDirectory(dirname(path)));
}

async function write(
  path: string,
  content: string,
  access: FileAccess,
  encoding: FileEncoding = 'utf8',
): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await writeAtomically(path, Buffer.from(content, encoding), access);
}

async function directory(path: string, { mode, uid, gid }: FileAccess): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o755 });
  await chown(path, uid, gid);
  // After chown, which removes the set-id bits. The umask does not affect chmod.
  await chmod(path, mode);
}

const createFlags =
  constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;

/**
 * Replaces the file, so that a reader finds either the old or the new content, even after a power
 * cut. The directory must exist.
 */
export async function writeAtomically(
  path: string,
  content: string | Buffer,
  { mode, uid, gid }: FileAccess,
): Promise<void> {
  const temporary = join(dirname(path), `.${basename(path)}.${randomUUID()}`);
  // Other users cannot read a secret between creation and chown.
  const file = await open(temporary, createFlags, 0o600);
  try {
    await file.writeFile(content);
    await file.chown(uid, gid);
    await file.chmod(mode);
    await file.sync();
    await rename(temporary, path);
    // GlusterFS 10 and 11 ignore an fsync of a directory. This one makes the file's name durable.
    await file.sync();
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  } finally {
    // All data is written. On the volume, close fails if another host has replaced the file.
    await file.close().catch(() => undefined);
  }
  await syncDirectory(dirname(path));
}

/** Copies a file to a new name. The copy survives a power cut. */
export async function copyDurably(from: string, to: string, { mode, uid, gid }: FileAccess) {
  await using file = await open(to, createFlags, mode);
  await writeFile(file, createReadStream(from, { highWaterMark: 1 << 20 }));
  await file.chown(uid, gid);
  await file.sync();
}

/** Makes names in a directory durable on a local disk. */
async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  await directory.sync();
}

/**
 * Makes earlier changes of names durable on the volume. GlusterFS 10 and 11 ignore an fsync of a
 * directory. But ext4 and XFS write their journals in order, so an fsync of a new file does it.
 */
export async function syncNames(directory: string): Promise<void> {
  const path = join(directory, `.sync.${randomUUID()}`);
  try {
    await using file = await open(path, createFlags, 0o600);
    await rm(path);
    await file.sync();
  } catch (error) {
    // Removing files must work on a full volume.
    if (errorCode(error) !== 'ENOSPC') throw error;
  }
}
