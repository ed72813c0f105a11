import { constants } from 'node:fs';
import { type FileHandle, open, readdir, readlink, realpath, stat } from 'node:fs/promises';
import { constants as osConstants } from 'node:os';
import { join } from 'node:path';
import { chunkBytes } from '@krillmanager/rrdp/limits';
import { refuse } from '@krillmanager/rrdp/source-error';
import { hasCode, messageOf, SourceMoved } from '../krillsync-error.ts';
import type { Source, SourceFile } from './source.ts';

// The publication server has deleted the file, or another node of a network file system has
// replaced it. ENOTCONN: that file system is unavailable for a moment.
const movedCodes = ['ENOENT', 'ENOTCONN'];

/**
 * Reads a publication server's RRDP files from a local directory, which may be a network mount.
 * Every access is asynchronous, so a hanging one stops the update but not the process.
 */
export function directorySource(directory: string, pollsWithoutListing = false): Source {
  return {
    name: directory,
    async open(path) {
      const file = join(directory, path);
      if (!path.includes('/')) await refreshCache(directory);
      const handle = await withSourceErrors(file, () =>
        // Without O_NONBLOCK, opening a named pipe would wait for a writer forever.
        open(file, constants.O_RDONLY | constants.O_NONBLOCK),
      );
      try {
        return await openedFile(directory, file, handle);
      } catch (error) {
        await closeRead(handle);
        throw error;
      }
    },
    async stamp(path) {
      const file = join(directory, path);
      if (!pollsWithoutListing) await refreshCache(directory);
      const { mtimeNs, size, ino } = await withSourceErrors(file, () =>
        stat(file, { bigint: true }),
      );
      return `${mtimeNs} ${size} ${ino}`;
    },
  };
}

/**
 * A network file system may answer from its cache for a second or longer. Listing the directory
 * refreshes the cache, if listings carry attributes (docs/adr/0022). Errors are ignored, because the
 * next call reports them.
 */
const refreshCache = (directory: string): Promise<unknown> =>
  readdir(directory).catch(() => undefined);

async function openedFile(
  directory: string,
  file: string,
  handle: FileHandle,
): Promise<SourceFile> {
  const stats = await withSourceErrors(file, () => handle.stat());
  if (!stats.isFile()) throw refuse(`${file} is not a regular file`);
  await requireInside(directory, file, handle);
  return {
    location: file,
    mtime: Math.floor(stats.mtimeMs / 1000),
    mtimeMs: stats.mtimeMs,
    chunks: () => chunks(file, handle, stats.size),
    [Symbol.asyncDispose]: () => closeRead(handle),
  };
}

/**
 * An error on closing is ignored, because the hash has already checked the content. In GlusterFS,
 * closing may fail with ENOENT if another host has replaced the file while a brick was down. This
 * repeats until the file is healed.
 */
const closeRead = (handle: FileHandle): Promise<void> => handle.close().catch(() => {});

/** A symbolic link in the source must not make us publish files from elsewhere. */
async function requireInside(directory: string, file: string, handle: FileHandle): Promise<void> {
  const base = await withSourceErrors(file, () => realpath(directory));
  const openedPath = await readlink(`/proc/self/fd/${handle.fd}`);
  if (!openedPath.startsWith(base === '/' ? base : `${base}/`)) {
    throw refuse(`${file} is a link that leads out of ${directory}`);
  }
}

const minChunkBytes = 64 * 1024;

/** Reads one chunk ahead while the caller processes the last one. */
async function* chunks(file: string, handle: FileHandle, size: number): AsyncGenerator<Buffer> {
  // One byte more than the size, so that one read gets a small file and its end. The size may be
  // outdated.
  const bytes = Math.min(Math.max(size + 1, minChunkBytes), chunkBytes);
  const read = (buffer: Buffer) => {
    const reading = withSourceErrors(file, () => handle.read(buffer, 0, bytes, null));
    // If the caller stops early, an error of this read must not count as unhandled.
    reading.catch(() => {});
    return reading;
  };
  let [currentBuffer, nextBuffer] = [Buffer.allocUnsafe(bytes), Buffer.allocUnsafe(bytes)];
  let reading = read(currentBuffer);
  for (;;) {
    const { bytesRead } = await reading;
    if (bytesRead === 0) return;
    reading = read(nextBuffer);
    yield currentBuffer.subarray(0, bytesRead);
    [currentBuffer, nextBuffer] = [nextBuffer, currentBuffer];
  }
}

async function withSourceErrors<T>(file: string, call: () => Promise<T>): Promise<T> {
  try {
    return await call();
  } catch (cause) {
    const message = `cannot read ${file}: ${messageOf(cause)}`;
    // Node has no name for ESTALE.
    const isStale = Object(cause).errno === -osConstants.errno.ESTALE;
    const hasMoved = isStale || hasCode(cause, movedCodes);
    throw hasMoved ? new SourceMoved(message, { cause }) : refuse(message, { cause });
  }
}
