import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { appendFile, mkdir, open, rename, stat, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip, gzipSync } from 'node:zlib';
import { UserError } from '@krillmanager/core';
import { runTar } from '../programs/tar.ts';
import { runCommand } from '../run.ts';
import { explainFullDisk } from './full-disk.ts';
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

interface ArchiveOptions {
  /** The name has a time of `timeInName`, and replaces no file: if it is taken, it gets a later second. */
  readonly isNameGenerated?: boolean | undefined;
  /** The files are collected here if it has more room than the archive's directory. */
  readonly spareDirectory?: string | undefined;
}

/**
 * Collects files, packs them beside the archive, and moves the finished archive to its name. Only its
 * owner can read it.
 * @param collect gets an empty directory
 * @throws UserError if a disk is full
 */
export async function writeArchive<About extends object>(
  plannedFile: string,
  collect: (work: string) => Promise<Collected<About>>,
  { isNameGenerated, spareDirectory }: ArchiveOptions = {},
): Promise<Archive & About> {
  const target = dirname(plannedFile);
  const pack = async (collected: Collected<About>, archive: string) => {
    const { directory, names, parts = [], about, file: wantedFile = plannedFile } = collected;
    await writeArchivePart(archive, directory, names);
    for (const part of parts)
      await pipeline(createReadStream(part), createWriteStream(archive, { flags: 'a' }));
    await appendFile(archive, gzipSync(Buffer.alloc(endBytes)));
    const fileFacts = { bytes: (await stat(archive)).size, sha256: await hashFile(archive) };
    // Otherwise a power cut may leave an empty file, in the place of older backups.
    await writeToDisk(archive);
    const file = isNameGenerated ? await moveToFreeName(archive, wantedFile) : wantedFile;
    if (!isNameGenerated) await rename(archive, file);
    // Some network file systems refuse this for a directory.
    await writeToDisk(target).catch(() => undefined);
    return { file, ...fileFacts, ...about };
  };
  const explainFullTarget = explainFullDisk(target, 'the archive');
  await mkdir(target, { recursive: true, mode: 0o700 }).catch(explainFullTarget);
  const scratch = await withMoreRoom(target, spareDirectory ?? target);
  return withWorkDirectory(scratch, async (work) => {
    const collected = await collect(work);
    return withWorkDirectory(target, (packDirectory) =>
      pack(collected, join(packDirectory, 'archive')),
    ).catch(explainFullTarget);
  }).catch(explainFullDisk(scratch, "the archive's unpacked content"));
}

/** On one file system, and if the other directory is missing, this returns `first`. */
async function withMoreRoom(first: string, other: string): Promise<string> {
  const roomIn = async (directory: string) => {
    const { bavail, bsize } = await statfs(directory);
    return { device: (await stat(directory)).dev, bytes: bavail * bsize };
  };
  const [room, spare] = await Promise.all(
    [first, other].map((each) => roomIn(each).catch(() => null)),
  );
  return room && spare && spare.device !== room.device && spare.bytes > room.bytes ? other : first;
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
  const namesFromStdin = ['--null', '--verbatim-files-from', '--files-from=-'];
  // With this blocking factor, tar adds no padding after the end.
  await runTar(['--create', '--blocking-factor=1', `--directory=${directory}`, ...namesFromStdin], {
    input: Readable.from([names.map((name) => `${name}\0`).join('')]),
    take: (tar) =>
      pipeline(tar, withoutEnd, createGzip(), createWriteStream(file, { mode: 0o600 })),
  });
}

/** tar writes blocks of 512 bytes. Each piece costs the compressor a turn in the thread pool. */
const pieceBytes = 256 * 1024;

async function* withoutEnd(tar: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  let [pendingChunks, bytes] = [[] as Buffer[], 0];
  for await (const chunk of tar) {
    pendingChunks.push(chunk);
    bytes += chunk.length;
    if (bytes < pieceBytes) continue;
    const all = Buffer.concat(pendingChunks);
    yield all.subarray(0, -endBytes);
    [pendingChunks, bytes] = [[all.subarray(-endBytes)], endBytes];
  }
  yield Buffer.concat(pendingChunks).subarray(0, -endBytes);
}

async function writeToDisk(path: string): Promise<void> {
  const handle = await open(path);
  await handle.sync().finally(() => handle.close());
}

/** A time for the name of an archive, e.g. 20261121-153012, in UTC. */
export const timeInName = (now: Date): string =>
  now.toISOString().replaceAll(/[-:]/g, '').replace('T', '-').slice(0, 15);
