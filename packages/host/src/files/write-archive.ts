import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { appendFile, mkdir, open, rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gzipSync } from 'node:zlib';
import { UserError } from '@krillmanager/core';
import { runTar } from '../programs/tar.ts';
import { runCommand } from '../run.ts';
import { hashFile } from './hash-file.ts';
import { withWorkDirectory } from './work-directory.ts';

export interface Archive {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
}

interface Collected<About> {
  readonly directory: string;
  /** What the archive gets of the directory, in this order. */
  readonly names: readonly string[];
  /** Files of `writeArchivePart`. The archive gets them after `names`. */
  readonly parts?: readonly string[];
  /** The archive's name, if its content demands another one in the same directory. */
  readonly file?: string;
  /** What the caller wants to tell about the content. */
  readonly about: About;
}

/**
 * Collects files beside the archive, and moves the finished archive to its name. Only its owner can
 * read it.
 * @param collect gets an empty directory
 * @param isTimed the name has a time of `timeInName`. If it is taken, the archive gets a later second
 */
export async function writeArchive<About extends object>(
  plannedFile: string,
  collect: (work: string) => Promise<Collected<About>>,
  isTimed = false,
): Promise<Archive & About> {
  await mkdir(dirname(plannedFile), { recursive: true, mode: 0o700 });
  return withWorkDirectory(dirname(plannedFile), async (work) => {
    const {
      directory,
      names,
      parts = [],
      about,
      file: wantedFile = plannedFile,
    } = await collect(work);
    const archive = join(work, 'archive');
    await writeArchivePart(archive, directory, names);
    for (const part of parts)
      await pipeline(createReadStream(part), createWriteStream(archive, { flags: 'a' }));
    await appendFile(archive, gzipSync(Buffer.alloc(endBytes)));
    const made = { bytes: (await stat(archive)).size, sha256: await hashFile(archive) };
    // Otherwise a power cut may leave an empty file, in the place of older backups.
    await writeToDisk(archive);
    const file = isTimed ? await moveToFreeName(archive, wantedFile) : wantedFile;
    if (!isTimed) await rename(archive, file);
    // Some network file systems refuse this for a directory.
    await writeToDisk(dirname(file)).catch(() => undefined);
    return { file, ...made, ...about };
  });
}

/** Node's `rename` always replaces a file. */
async function moveToFreeName(archive: string, file: string): Promise<string> {
  // Some versions of mv fail if the name is taken, and others do not.
  const { stderr } = await runCommand(['mv', '--no-clobber', '-T', archive, file], { accept: [1] });
  if (!existsSync(archive)) return file;
  if (!existsSync(file)) throw new UserError(stderr.trim());
  const laterFile = file.replace(timeInPath, (_time, year, month, day, hour, minute, second) =>
    timeInName(new Date(Date.UTC(year, month - 1, day, hour, minute, Number(second) + 1))),
  );
  return moveToFreeName(archive, laterFile);
}

const timeInPath = /(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)(?=[.a-z]+$)/;

/** Two empty blocks end a tar archive. */
const endBytes = 1024;

/**
 * Writes a compressed tar archive without its end. A gzip file may have several members, so such parts
 * make one plain archive if they follow each other.
 */
export async function writeArchivePart(
  file: string,
  directory: string,
  names: readonly string[],
): Promise<void> {
  const listed = ['--null', '--verbatim-files-from', '--files-from=-'];
  // With this blocking factor, tar adds no padding after the end.
  await runTar(['--create', '--blocking-factor=1', `--directory=${directory}`, ...listed], {
    input: Readable.from([names.map((name) => `${name}\0`).join('')]),
    take: (tar) =>
      pipeline(tar, withoutEnd, createGzip(), createWriteStream(file, { mode: 0o600 })),
  });
}

/** tar writes blocks of 512 bytes. Each piece costs the compressor a turn in the thread pool. */
const pieceBytes = 256 * 1024;

async function* withoutEnd(tar: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let [held, bytes] = [[] as Buffer[], 0];
  for await (const chunk of tar) {
    held.push(chunk);
    bytes += chunk.length;
    if (bytes < pieceBytes) continue;
    const all = Buffer.concat(held);
    yield all.subarray(0, -endBytes);
    [held, bytes] = [[all.subarray(-endBytes)], endBytes];
  }
  yield Buffer.concat(held).subarray(0, -endBytes);
}

async function writeToDisk(path: string): Promise<void> {
  const handle = await open(path);
  await handle.sync().finally(() => handle.close());
}

/** A time for the name of an archive, e.g. 20261121-153012, in UTC. */
export const timeInName = (now: Date): string =>
  now.toISOString().replaceAll(/[-:]/g, '').replace('T', '-').slice(0, 15);
