import { constants, type FileHandle, open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { type LogQuery, type LogStream, lineTime } from './log-entry.ts';

/** Longer lines are split. Larger blocks would cost the agent more memory. */
const blockBytes = 32 * 1024;
/** Twice the longest line: NGINX escapes three headers of 8 kB. */
const searchBytes = 256 * 1024;
const newline = 0x0a;

/** The complete lines of a part of a file, one block at a time. `next` is the offset of the next block. */
export async function* linesBetween(
  file: FileHandle,
  from: number,
  to: number,
): AsyncGenerator<{ readonly lines: readonly string[]; readonly next: number }> {
  const block = Buffer.allocUnsafe(Math.min(blockBytes, to - from));
  for (let at = from; at < to;) {
    const { bytesRead } = await file.read(block, 0, Math.min(block.length, to - at), at);
    const read = block.subarray(0, bytesRead);
    const end = read.lastIndexOf(newline);
    // The end of this line is not written yet.
    if (end < 0 && bytesRead < blockBytes) return;
    at += end < 0 ? bytesRead : end + 1;
    yield { lines: read.toString('utf8', 0, end < 0 ? bytesRead : end).split('\n'), next: at };
  }
}

/** The start of the last `count` lines before `end`, and how many lines the file lacks. */
export async function startOfLast(file: FileHandle, end: number, count: number) {
  const block = Buffer.allocUnsafe(Math.min(blockBytes, end));
  // The line break at the end of the last line does not begin another one.
  let missing = count + 1;
  for (let to = end; to > 0;) {
    const from = Math.max(0, to - blockBytes);
    const { bytesRead } = await file.read(block, 0, to - from, from);
    for (let at = bytesRead; at > 0;) {
      at = block.lastIndexOf(newline, at - 1);
      if (at < 0) break;
      missing -= 1;
      if (missing === 0) return { start: from + at + 1, missing: 0 };
    }
    to = from;
  }
  return { start: 0, missing: Math.max(0, missing - 1) };
}

/**
 * A binary search for the offset of the first line at or after this time. The log must be sorted by time.
 * @param begin the offset of the line at which the search starts
 */
export async function startOfTime(
  file: FileHandle,
  size: number,
  time: string,
  begin = 0,
): Promise<number> {
  const block = Buffer.allocUnsafe(searchBytes);
  let [from, to] = [begin, size];
  while (from < to) {
    // The line in the middle of the remaining part.
    const middle = Math.floor((from + to) / 2);
    const blockAt = Math.max(from, middle - searchBytes / 2);
    const { bytesRead } = await file.read(block, 0, searchBytes, blockAt);
    const read = block.subarray(0, bytesRead);
    const start = middle === blockAt ? 0 : read.lastIndexOf(newline, middle - blockAt - 1) + 1;
    const end = read.indexOf(newline, middle - blockAt);
    const isAtOrAfter = end < 0 || (lineTime(read.toString('latin1', start, end)) ?? '') >= time;
    if (isAtOrAfter) to = blockAt + start;
    else from = blockAt + end + 1;
  }
  return to;
}

export interface OpenLogFile {
  readonly file: FileHandle;
  /** It does not change when the file is rotated. */
  readonly inode: number;
  readonly size: number;
  readonly changedAtMs: number;
}

/** A log with its rotated files, the oldest first. Open files survive a rotation. */
export async function openLogFiles(directory: string, name: string) {
  for (;;) {
    // Node exits if it garbage-collects an open file, so every path but the `return` closes the files.
    await using handles = new AsyncDisposableStack();
    const names = await namesOf(directory, name);
    const files: OpenLogFile[] = [];
    for (const each of names) {
      const file = handles.use(await openUnlessLink(join(directory, each)));
      if (file === null) break;
      const { ino, size, mtimeMs } = await file.stat();
      files.push({ file, inode: ino, size, changedAtMs: mtimeMs });
    }
    // If a rotation happens in between, a file may be missing.
    const isSame = (await namesOf(directory, name)).join() === names.join();
    if (!isSame || files.length < names.length) continue;
    return Object.assign(handles.move(), { files });
  }
}

/** The names of a log and its rotated files, the oldest first. */
export async function namesOf(directory: string, name: string): Promise<readonly string[]> {
  const entries = await orWhenMissing([], readdir(directory, { withFileTypes: true }));
  // Containers can write here, so an entry may be a link to any file of the server.
  const names = entries.filter((entry) => entry.isFile()).map((entry) => entry.name);
  // Each rotation adds a time to the name, so the names sort by time.
  const rotated = names.filter((each) => each.startsWith(`${name}-`)).sort();
  return names.includes(name) ? [...rotated, name] : rotated;
}

const openUnlessLink = (path: string): Promise<FileHandle | null> =>
  orWhenMissing(null, open(path, constants.O_RDONLY | constants.O_NOFOLLOW));

interface FileLogOptions {
  readonly directory: string;
  readonly name: string;
  readonly clock: Pick<Clock, 'sleep'>;
  /** Aborted when the reader has disconnected. */
  readonly signal: AbortSignal;
}

interface Part {
  readonly opened: OpenLogFile;
  readonly from: number;
  readonly to: number;
}

const pollIntervalMs = 500;
/** Lines of several worker processes are slightly out of order. */
const skewMs = 2000;
const earlier = (time: string): string => new Date(Date.parse(time) - skewMs).toISOString();

/** A log in files on this node, across rotations. */
export function fileLog({ directory, name, clock, signal }: FileLogOptions) {
  /** For each inode, the position up to which the file was read. */
  const readTo = new Map<number, number>();

  async function* linesOf({ opened, from, to }: Part): AsyncGenerator<readonly string[]> {
    readTo.set(opened.inode, from);
    for await (const { lines, next } of linesBetween(opened.file, from, to)) {
      readTo.set(opened.inode, next);
      yield lines;
    }
  }

  async function* entries(part: Part): LogStream {
    let lastTime = '';
    for await (const lines of linesOf(part)) {
      yield lines.map((line) => {
        // A line without a time continues the previous one.
        lastTime = lineTime(line) ?? lastTime;
        return { at: lastTime, error: false, line };
      });
    }
  }

  /** Applies `read` to what was written since the last read. */
  async function* readNew<T>(read: (part: Part) => AsyncIterable<T>): AsyncGenerator<T> {
    await using log = await openLogFiles(directory, name);
    const { files } = log;
    // The inode of a removed file may belong to a new one.
    const inodes = new Set(files.map(({ inode }) => inode));
    for (const inode of readTo.keys()) if (!inodes.has(inode)) readTo.delete(inode);
    for (const opened of files) {
      const end = readTo.get(opened.inode) ?? 0;
      const from = end <= opened.size ? end : 0;
      if (from < opened.size) yield* read({ opened, from, to: opened.size });
    }
  }

  return {
    /** The existing lines, with some more than requested. */
    past: async function* (query: Pick<LogQuery, 'tail' | 'since' | 'until'>): LogStream {
      const { tail, since, until } = query;
      await using log = await openLogFiles(directory, name);
      const { files } = log;
      for (const { inode, size } of files) readTo.set(inode, size);
      const parts = await Promise.all(
        files
          .filter((file) => since === null || file.changedAtMs >= Date.parse(since) - skewMs)
          .map((opened) => partBetween(opened, since, until)),
      );
      for (const part of tail === null ? parts : await lastParts(parts, tail)) {
        yield* entries(part);
      }
    },
    /** The raw lines since the last call of any of these three functions. */
    newLines: () => readNew(linesOf),
    /** New lines. Ends when the reader has disconnected. */
    follow: async function* (): LogStream {
      while (!signal.aborted) {
        yield* readNew(entries);
        await clock.sleep(pollIntervalMs);
      }
    },
  };
}

async function partBetween(opened: OpenLogFile, since: string | null, until: string | null) {
  const { file, size } = opened;
  const from = since === null ? 0 : await startOfTime(file, size, earlier(since));
  const to = until === null ? size : await startOfTime(file, size, until);
  return { opened, from, to: Math.max(from, to) };
}

async function lastParts(parts: readonly Part[], count: number): Promise<readonly Part[]> {
  const tailParts: Part[] = [];
  let linesNeeded = count;
  for (const part of [...parts].reverse()) {
    if (linesNeeded === 0) break;
    const { start, missing } = await startOfLast(part.opened.file, part.to, linesNeeded);
    tailParts.unshift({ ...part, from: Math.max(part.from, start) });
    linesNeeded = missing;
  }
  return tailParts;
}
