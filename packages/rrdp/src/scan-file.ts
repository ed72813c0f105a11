import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { chunkBytes, tagMaxBytes } from './limits.ts';
import { PublishFinder } from './publish-finder.ts';
import { type Attributes, type RrdpHandler, RrdpScanner } from './rrdp-scanner.ts';
import { namingFile, refuse } from './source-error.ts';
import { withFile } from './with-file.ts';
import { yieldToEvents } from './yield-to-events.ts';

/** A path, or the descriptor of an open file. An open file is read from its start, and stays open. */
export type PathOrFd = string | number;

/** Reads a file. A chunk is valid until the next one is requested. */
export async function* chunksOf(file: PathOrFd, stop: AbortSignal): AsyncGenerator<Buffer> {
  const buffer = Buffer.allocUnsafe(chunkBytes);
  const fd = typeof file === 'number' ? file : openSync(file, 'r');
  try {
    for (let position = 0; ;) {
      const size = readSync(fd, buffer, 0, chunkBytes, position);
      if (size === 0) return;
      position += size;
      yield buffer.subarray(0, size);
      await yieldToEvents(stop);
    }
  } finally {
    if (fd !== file) closeSync(fd);
  }
}

export async function scanFile(
  file: PathOrFd,
  what: string,
  handler: RrdpHandler,
  stop: AbortSignal,
): Promise<void> {
  const scanner = new RrdpScanner(what, handler);
  try {
    for await (const chunk of chunksOf(file, stop)) scanner.write(chunk);
    scanner.end();
  } catch (error) {
    throw namingFile(what, error);
  }
}

/**
 * Reports the URIs in a snapshot without decoding its objects. It skips those that are too large.
 *
 * @param visit gets the object's base64 as written in the file; it is valid only during the call.
 */
export function eachObject(
  file: PathOrFd,
  what: string,
  stop: AbortSignal,
  visit: (uri: string, body: Buffer) => void,
  skip: () => void = () => {},
): Promise<void> {
  const element = (_: string, attributes: Attributes, body: Buffer) => {
    const uri = attributes.get('uri');
    if (uri !== undefined) visit(uri, body);
  };
  return scanFile(file, what, { root() {}, element, publish: visit, skip }, stop);
}

/** Counts the beginnings of publish elements in a file. Similar text in comments counts too. */
export async function countPublishes(path: string, stop: AbortSignal): Promise<number> {
  const finder = new PublishFinder();
  for await (const chunk of chunksOf(path, stop)) finder.write(chunk);
  return finder.count;
}

/** Checks the beginning of a snapshot with its root element, and that its end is there. */
export function requireEnds(path: string, handler: RrdpHandler, what: string): void {
  withFile(path, 'r', (fd) => {
    const { size } = fstatSync(fd);
    const head = Buffer.alloc(Math.min(size, 2 * tagMaxBytes));
    readSync(fd, head, 0, head.length, 0);
    readRoot(head, handler, what);
    const tail = Buffer.alloc(Math.min(size, tagMaxBytes));
    readSync(fd, tail, 0, tail.length, size - tail.length);
    // Drop trailing comments and white space. The rest must end with </snapshot> or an empty <snapshot/>.
    const text = tail.toString('latin1').replace(/(<!--(?:[^-]|-(?!->))*-->|\s)+$/, '');
    const isEnd = /(<\/snapshot\s*>|<snapshot[^<]*\/>)$/.test(text);
    if (!isEnd) throw refuse(`${what}: is not complete`);
  });
}

function readRoot(head: Buffer, handler: RrdpHandler, what: string): void {
  let hasRoot = false;
  const root = (name: string, attributes: Attributes) => {
    handler.root(name, attributes);
    hasRoot = true;
  };
  const scanner = new RrdpScanner(what, { root, element() {} });
  // Stops after the root element, because the last element in the buffer may be incomplete.
  for (let at = 0; at < head.length && !hasRoot;) {
    const end = head.indexOf('>', at) + 1 || head.length;
    scanner.write(head.subarray(at, end));
    at = end;
  }
  if (!hasRoot) throw refuse(`${what}: no root element at its beginning`);
}
