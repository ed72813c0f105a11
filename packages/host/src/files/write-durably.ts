import { type FileHandle, open, rename, rm, writeFile } from 'node:fs/promises';

interface DurableWriteOptions {
  readonly mode: number;
  /** If aborted in time, the file at the path stays unchanged. */
  readonly signal: AbortSignal;
}

/**
 * Opens a new file under a temporary name that is used again and again. GlusterFS can heal an interrupted
 * rename into two links to one file. A write to the leftover would then change the file in use.
 */
export async function createAnew(path: string, mode: number): Promise<FileHandle> {
  await rm(path, { force: true });
  return open(path, 'wx', mode);
}

/**
 * Temporary file, fsync, rename, fsync: the file has either the old or the new content. The second
 * fsync is on the file, because GlusterFS 10 and 11 ignore an fsync of a directory. It makes the
 * file's name durable too.
 */
export async function writeDurably(
  path: string,
  content: string | Buffer | AsyncIterable<Buffer>,
  { mode, signal }: DurableWriteOptions,
): Promise<void> {
  const temporary = `${path}.new`;
  const file = await createAnew(temporary, mode);
  try {
    await file.chmod(mode);
    await writeFile(file, content);
    await file.sync();
    // The volume may have hung until now, and another Krill may hold the locks.
    signal.throwIfAborted();
    await rename(temporary, path);
    await file.sync();
  } finally {
    await file.close();
  }
}
