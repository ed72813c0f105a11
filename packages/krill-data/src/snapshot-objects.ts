import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer as readAll } from 'node:stream/consumers';
import { mebibyte, snapshotPath } from '@krillmanager/core';
import { objectMaxBytes } from '@krillmanager/core/validator-limits';
import { manifestTimes } from '@krillmanager/rrdp/objects/manifest-times';
import { layout } from './layout.ts';

export interface SnapshotObject {
  /** Cut off after some thousand characters. */
  readonly uri: string;
  readonly bytes: number;
  /** Where its element begins and ends in the file. */
  readonly start: number;
  readonly end: number;
  /** Only for a manifest that can be parsed: its thisUpdate and nextUpdate. */
  readonly times?: ReturnType<typeof manifestTimes>;
}

export interface OpenSnapshot extends AsyncDisposable {
  readonly objects: readonly SnapshotObject[];
  /** A part of the file, in pieces. */
  read(part: Pick<SnapshotObject, 'start' | 'end'>): AsyncIterable<Buffer>;
}

/**
 * Lists the objects of the snapshot that a notification of Krill names. The file stays open, so it is readable
 * after Krill deletes it. No object's content is kept in memory, because one may have 100 MB.
 * @throws Error if it is missing or incomplete
 */
export async function openSnapshot(data: string, notification: string): Promise<OpenSnapshot> {
  const path = snapshotPath(notification);
  if (path === null) throw new Error("Krill's notification names no snapshot");
  const file = await open(join(data, layout.rrdp, path));
  async function* read({ start, end }: Pick<SnapshotObject, 'start' | 'end'>) {
    for (let at = start; at < end;) {
      const buffer = Buffer.allocUnsafe(Math.min(mebibyte, end - at));
      const { bytesRead } = await file.read(buffer, 0, buffer.length, at);
      if (bytesRead === 0) throw new Error(`${path} ends at byte ${at}`);
      yield buffer.subarray(0, bytesRead);
      at += bytesRead;
    }
  }
  const close = () => file.close().catch(() => undefined);
  try {
    const objects = await listObjects(read({ start: 0, end: (await file.stat()).size }));
    for (const [at, object] of objects.entries()) {
      // `listObjects` sees only the first `headBytes` of a line, so a longer manifest is read again in full.
      const isCutManifest = object.uri.endsWith('.mft') && object.end - object.start > headBytes;
      if (!isCutManifest || object.bytes > 2 * objectMaxBytes) continue;
      const [, base64 = ''] = (await readAll(read(object))).toString('latin1').split('\n');
      objects[at] = { ...object, times: timesIn(base64) };
    }
    return { objects, read, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

const timesIn = (base64: string) => manifestTimes(Buffer.from(base64, 'base64'));

/** Krill writes each tag, and the base64 of each object, on a line of its own. */
export async function listObjects(chunks: AsyncIterable<Buffer> | Iterable<Buffer>) {
  const objects: SnapshotObject[] = [];
  let element: {
    uri: string;
    bytes: number;
    start: number;
    times?: SnapshotObject['times'];
  } | null = null;
  let isComplete = false;
  await eachLine(chunks, ({ head, tail, start, end }) => {
    const indent = head.findIndex((byte) => byte !== space);
    if (indent < 0) return;
    if (head[indent] !== lessThan && element !== null) {
      const padding = tail.endsWith('==') ? 2 : Number(tail.endsWith('='));
      element.bytes = ((end - start - indent) / 4) * 3 - padding;
      if (element.uri.endsWith('.mft')) element.times = timesIn(head.toString('latin1', indent));
      return;
    }
    const tag = head.toString('latin1', indent);
    const [, uri] = /^<publish uri="([^"]*)/.exec(tag) ?? [];
    if (uri !== undefined && element === null) {
      // Of the characters that Krill takes in a URI, XML escapes only these.
      element = { uri: uri.replaceAll('&apos;', "'").replaceAll('&amp;', '&'), bytes: 0, start };
    } else if (tag === '</publish>' && element !== null) {
      objects.push({ ...element, end });
      element = null;
    } else if (tag === '</snapshot>' && element === null) isComplete = true;
    else if (start > 0 || !tag.startsWith('<snapshot ')) {
      throw new Error(`Krill's snapshot has an unknown line at byte ${start}`);
    }
  });
  if (!isComplete) throw new Error("Krill's snapshot is incomplete");
  return objects;
}

const [space, lessThan, newline] = [0x20, 0x3c, 0x0a];
/** More than the longest URI that validators take, even if all its characters are escaped. */
const headBytes = 16_384;

interface Line {
  head: Buffer;
  /** The last two characters. */
  tail: string;
  start: number;
  end: number;
}

/** Calls `onLine` for each line. Only its first `headBytes` are kept, as `head`, because a line may be huge. */
export async function eachLine(
  chunks: AsyncIterable<Buffer> | Iterable<Buffer>,
  onLine: (line: Readonly<Line>) => void,
): Promise<void> {
  const emptyAt = (start: number): Line => ({ head: Buffer.of(), tail: '', start, end: start });
  let line = emptyAt(0);
  for await (const chunk of chunks) {
    for (let from = 0; from < chunk.length;) {
      const newlineAt = chunk.indexOf(newline, from);
      const to = newlineAt < 0 ? chunk.length : newlineAt;
      const piece = chunk.subarray(from, Math.min(to, from + headBytes - line.head.length));
      line.head = line.head.length === 0 ? piece : Buffer.concat([line.head, piece]);
      line.tail = (line.tail + chunk.toString('latin1', Math.max(from, to - 2), to)).slice(-2);
      line.end += to - from;
      from = to + 1;
      if (newlineAt < 0) break;
      onLine(line);
      line = emptyAt(line.end + 1);
    }
  }
  onLine(line);
}
