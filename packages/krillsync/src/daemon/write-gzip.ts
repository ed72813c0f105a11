/**
 * Compresses a snapshot mostly by copying from the previous one, because a serial changes little. A
 * file is cut into segments at content-defined boundaries, so a change moves no other cut. Each segment
 * is deflated by itself. Together they are one ordinary gzip member, as pigz writes it.
 *
 * Invariant: the result depends only on the file, so that all nodes have equal copies.
 */

import { type FileHandle, open } from 'node:fs/promises';
import { promisify } from 'node:util';
import { constants, crc32, deflateRaw } from 'node:zlib';

/** Where a segment is in a file, and in its compressed copy. */
interface Segment {
  readonly at: number;
  readonly deflated: { readonly at: number; readonly size: number; readonly crc: number };
}

export interface CompressedFile {
  readonly source: string;
  readonly target: string;
  /** By their size and CRC. */
  readonly segments: ReadonlyMap<string, Segment>;
}

/** A gzip header without file name and mtime. */
const header = Buffer.from('1f8b0800000000000003', 'hex');
const emptyLastBlock = Buffer.from('0300', 'hex');
const maxSegmentBytes = 2 * 1024 * 1024;
const objectsPerSegment = 128;
const cutMark = Buffer.from('<publish ');
/** This much of an element decides whether a segment begins there. It includes a usual URI. */
const decidingBytes = 256;

export async function writeGzip(
  input: FileHandle,
  output: FileHandle,
  previous: CompressedFile | undefined,
  stop: AbortSignal,
): Promise<CompressedFile['segments']> {
  await using oldSource = previous && (await open(previous.source).catch(() => undefined));
  await using oldTarget = previous && (await open(previous.target).catch(() => undefined));
  const scratch = Buffer.allocUnsafe(maxSegmentBytes);
  /** A publisher could forge a CRC, so the bytes are compared. The old copy may be damaged. */
  const reuse = async (bytes: Buffer, oldSegment: Segment | undefined) => {
    if (!oldSegment || !oldSource || !oldTarget) return undefined;
    if (!bytes.equals(await readAt(oldSource, scratch.subarray(0, bytes.length), oldSegment.at)))
      return undefined;
    const deflated = await readAt(
      oldTarget,
      scratch.subarray(0, oldSegment.deflated.size),
      oldSegment.deflated.at,
    );
    return crc32(deflated) === oldSegment.deflated.crc ? deflated : undefined;
  };

  const segments = new Map<string, Segment>();
  let [inputBytes, outputBytes, crc] = [0, header.length, 0];
  await output.appendFile(header);
  for await (const bytes of segmentsOf(input)) {
    stop.throwIfAborted();
    const key = `${bytes.length} ${crc32(bytes)}`;
    const deflated = (await reuse(bytes, previous?.segments.get(key))) ?? (await deflate(bytes));
    await output.appendFile(deflated);
    segments.set(key, {
      at: inputBytes,
      deflated: { at: outputBytes, size: deflated.length, crc: crc32(deflated) },
    });
    crc = crc32(bytes, crc);
    inputBytes += bytes.length;
    outputBytes += deflated.length;
  }
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc);
  trailer.writeUInt32LE(inputBytes % 2 ** 32, 4);
  await output.appendFile(Buffer.concat([emptyLastBlock, trailer]));
  return segments;
}

/** The output ends at a byte boundary, and leaves the stream open. */
const deflate = (bytes: Buffer): Promise<Buffer> =>
  promisify(deflateRaw)(bytes, { finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 128 * 1024 });

async function readAt(file: FileHandle, buffer: Buffer, at: number): Promise<Buffer> {
  return buffer.subarray(0, (await file.read(buffer, 0, buffer.length, at)).bytesRead);
}

/** A segment is valid until the next one is requested. */
async function* segmentsOf(file: FileHandle): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(maxSegmentBytes);
  for (let position = 0; ;) {
    const window = await readAt(file, buffer, position);
    if (window.length === 0) return;
    let start = 0;
    for (let cut = findCut(window, 0); cut !== undefined; cut = findCut(window, cut)) {
      yield window.subarray(start, cut);
      start = cut;
    }
    if (start === 0) yield window;
    position += start || window.length;
  }
}

/** Shorter segments would compress badly. */
const minSegmentBytes = 64 * 1024;

function findCut(window: Buffer, start: number): number | undefined {
  let at = window.indexOf(cutMark, start + minSegmentBytes);
  for (; at >= 0 && at + decidingBytes <= window.length; at = window.indexOf(cutMark, at + 1)) {
    if (crc32(window.subarray(at, at + decidingBytes)) % objectsPerSegment === 0) return at;
  }
  return undefined;
}
