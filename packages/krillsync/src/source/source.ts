import { type Offer, parseNotification } from '@krillmanager/rrdp/notification';
import { namingFile, refuse } from '@krillmanager/rrdp/source-error';
import { type NotificationUri, showUri } from '@krillmanager/rrdp/uri';
import { notificationMaxBytes } from '../limits.ts';

/** A file of the source. It is read once, from the beginning to the end. */
export interface SourceFile extends AsyncDisposable {
  /** The path or URI where it is read, for messages. */
  readonly location: string;
  /** Whole seconds since 1970, the same for every node. Undefined if the source gives none. */
  readonly mtime: number | undefined;
  /** The same time more exactly, if the source has that. */
  readonly mtimeMs?: number;
  /** A chunk is valid until the next one is requested. */
  chunks(): AsyncIterable<Buffer>;
}

/**
 * The origin of the repository. Its errors are SourceErrors. A SourceMoved means that
 * reading the notification again may help.
 */
export interface Source {
  /** A directory or URI, for messages. */
  readonly name: string;
  /** @param path below the notification's directory, with valid segments only. */
  open(path: string): Promise<SourceFile>;
  /** A value that changes whenever the file may have changed. */
  stamp(path: string): Promise<string>;
  /** Sets the function that is called when a poll is likely to find a change. */
  onChange?(listener: () => void): void;
  /** With several origins: calls `read` with one after the other, until it throws no SourceError. */
  tryEach?<T>(read: (origin: Source) => Promise<T>): Promise<T>;
}

export const fileInMemory = (
  location: string,
  mtime: number | undefined,
  body: Buffer,
): SourceFile => ({
  location,
  mtime,
  async *chunks() {
    yield body;
  },
  async [Symbol.asyncDispose]() {},
});

export const wholeFile = async (file: SourceFile): Promise<Buffer> =>
  Buffer.concat(await Array.fromAsync(file.chunks(), (chunk) => Buffer.from(chunk)));

/** `read` has to check what it reads. It may be called again, with another origin. */
export const fromAnyOrigin = <T>(source: Source, read: (origin: Source) => Promise<T>) =>
  source.tryEach?.(read) ?? read(source);

export async function readOffer(source: Source, uri: NotificationUri): Promise<Offer> {
  await using file = await source.open(uri.fileName);
  const what = `the source's notification ${nameWithLocation(uri.text, file.location)}`;
  try {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of file.chunks()) {
      size += chunk.length;
      if (size > notificationMaxBytes) {
        throw refuse(`${what} is larger than ${notificationMaxBytes} bytes`);
      }
      chunks.push(Buffer.from(chunk));
    }
    const bytes = Buffer.concat(chunks);
    const problem = foreignContent(bytes.subarray(0, headBytes));
    if (problem !== undefined) throw refuse(`${what} ${problem}`);
    return { notification: parseNotification(what, bytes, uri), bytes };
  } catch (error) {
    throw namingFile(what, error, 'notification-invalid');
  }
}

/** In UTF-8 and UTF-16. */
const byteOrderMark = /^(\xef\xbb\xbf|\xff\xfe|\xfe\xff)/;

/** The number of bytes at a file's beginning that are checked. */
export const headBytes = 1024;

/** Recognises e.g. a login page by its beginning. @returns undefined if it may be RRDP. */
export function foreignContent(head: Buffer): string | undefined {
  const content = head.toString('latin1');
  if (content.startsWith('\x1f\x8b')) {
    return 'came packed with gzip, without Content-Encoding: gzip';
  }
  if (byteOrderMark.test(content)) return 'begins with a byte-order mark, which RRDP does not have';
  const text = content.trim();
  if (text === '') return 'is empty';
  if (/<(!doctype )?html\b/i.test(text)) return 'is an HTML page';
  return text.startsWith('<') ? undefined : `is not XML, but ${JSON.stringify(text.slice(0, 60))}`;
}

export const nameWithLocation = (uri: string, location: string): string =>
  uri === location ? showUri(uri) : `${showUri(uri)} (read from ${location})`;
