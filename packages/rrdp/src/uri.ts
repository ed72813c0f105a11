import { segmentMaxBytes, segmentsMaxCount, uriMaxBytes } from './limits.ts';
import { refuse } from './source-error.ts';

/** An rsync URI that can safely become a path: `rsync://authority/module/path`. */
export interface RsyncUri {
  readonly text: string;
  /** In lower case, with the port if there is one. */
  readonly authority: string;
  readonly module: string;
  /** A relative path of valid segments, never empty. */
  readonly path: string;
}

// Hosts on the Internet have no underscore in their names, but those in labs and containers do.
const authorityPattern =
  /^[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?(?:\.[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?)*(?::[1-9]\d{0,4})?$/;
const portMax = 65_535;
// RFC 3986 "pchar": no control characters, white space, backslash, query or fragment. A percent
// sign stays, because neither we nor rsync decode it.
const segmentPattern = /^[A-Za-z0-9._~!$&'()*+,;=:@%-]+$/;

/** Why a path segment cannot be a file name. Undefined if it can. */
function segmentProblem(segment: string): string | undefined {
  if (segment === '') return 'has an empty path segment';
  if (segment === '.' || segment === '..') return `has the path segment "${segment}"`;
  if (segment.length > segmentMaxBytes) return `has a name longer than ${segmentMaxBytes} bytes`;
  if (!segmentPattern.test(segment)) return 'has a character that is not allowed in a path';
  return undefined;
}

/** Shows a URI in a message: quoted, with visible control characters, and shortened. */
export const showUri = (text: string): string =>
  JSON.stringify(text.length > 300 ? `${text.slice(0, 300)}…` : text);

const uriError = (text: string, why: string): Error => refuse(`URI ${showUri(text)} ${why}`);

export const withoutCredentials = (uri: string): string =>
  uri.replace(/^([a-z]+:\/\/)[^/?#]*@/i, '$1');

/** @returns the authority in lower case, and the path's segments. */
function parseUri(text: string, scheme: 'rsync' | 'https'): [string, readonly string[]] {
  if (text.length > uriMaxBytes) throw uriError(text, `is longer than ${uriMaxBytes} bytes`);
  const start = scheme.length + 3;
  if (text.slice(0, start).toLowerCase() !== `${scheme}://`) {
    throw uriError(text, `does not start with ${scheme}://`);
  }
  const [host = '', ...segments] = text.slice(start).split('/');
  const authority = host.toLowerCase();
  if (!authorityPattern.test(authority)) throw uriError(text, 'has no valid host name');
  const port = Number(authority.split(':')[1] ?? 0);
  if (port > portMax) throw uriError(text, `has a port above ${portMax}`);
  if (segments.length > segmentsMaxCount) {
    throw uriError(text, `has more than ${segmentsMaxCount} path segments`);
  }
  for (const segment of segments.length > 0 ? segments : ['']) {
    const problem = segmentProblem(segment);
    if (problem) throw uriError(text, problem);
  }
  return [authority, segments];
}

/** @throws SourceError with the URI and the reason if it does not have this form. */
export function parseRsyncUri(text: string): RsyncUri {
  const [authority, [module = '', ...path]] = parseUri(text, 'rsync');
  if (path.length === 0) throw uriError(text, 'does not name a file in a module');
  return { text, authority, module, path: path.join('/') };
}

/** Parses many URIs that share directories. A directory is checked only once. */
export class RsyncUris {
  /** The key is everything before the last segment. */
  readonly #directories = new Map<string, Omit<RsyncUri, 'text'>>();

  /** Gives the same result as `parseRsyncUri`. */
  parse(text: string): RsyncUri {
    const slash = text.lastIndexOf('/') + 1;
    const knownDirectory = this.#directories.get(text.slice(0, slash));
    const name = text.slice(slash);
    if (!knownDirectory || text.length > uriMaxBytes || !isUsualName(name))
      return this.#parseAndCache(text);
    const { authority, module, path } = knownDirectory;
    return { text, authority, module, path: path + name };
  }

  #parseAndCache(text: string): RsyncUri {
    const uri = parseRsyncUri(text);
    if (this.#directories.size >= maxCachedDirectories) this.#directories.clear();
    const { authority, module, path } = uri;
    const directory = path.slice(0, path.lastIndexOf('/') + 1);
    const directoryUri = text.slice(0, text.lastIndexOf('/') + 1);
    this.#directories.set(directoryUri, { authority, module, path: directory });
    return uri;
  }
}

const maxCachedDirectories = 2000;
const isUsualName = (name: string): boolean =>
  name.length <= segmentMaxBytes && name !== '..' && name !== '.' && segmentPattern.test(name);

/** The suffix of a compressed copy, which web servers can send instead (NGINX: gzip_static). */
export const compressedSuffix = '.gz';

export interface NotificationUri {
  readonly text: string;
  /** `https://host[:port]` in lower case. */
  readonly origin: string;
  /** The path segments without the file name. */
  readonly base: readonly string[];
  /** The last path segment: the notification's file name, here and at the source. */
  readonly fileName: string;
}

/** @throws SourceError if it is not an https URI that ends in a file name. */
export function parseNotificationUri(text: string): NotificationUri {
  const [origin, segments] = parseHttpsUri(text);
  return { text, origin, base: segments.slice(0, -1), fileName: segments.at(-1) ?? '' };
}

/**
 * The path of a snapshot or delta below the notification's directory. Its URI must have the
 * notification's scheme, host and port (RFC 9674). It must lie below that directory, because we
 * serve only that. The names of compressed copies are reserved for us.
 */
export function relativePath(text: string, { origin, base }: NotificationUri): string {
  const [fileOrigin, segments] = parseHttpsUri(text);
  if (fileOrigin !== origin) throw uriError(text, `is not of the notification's origin ${origin}`);
  if (segments.length <= base.length || base.some((segment, i) => segments[i] !== segment)) {
    throw uriError(text, "is not below the notification's directory");
  }
  const path = segments.slice(base.length);
  if (path.some((segment) => segment.endsWith(compressedSuffix))) {
    throw uriError(text, `has a name that ends in ${compressedSuffix}`);
  }
  return path.join('/');
}

/**
 * HTTP servers decode percent signs, so clients could get different files for such a path. Names
 * with a leading dot are reserved for our staging directory.
 */
function parseHttpsUri(text: string): [origin: string, segments: readonly string[]] {
  const [authority, segments] = parseUri(text, 'https');
  if (segments.some((segment) => segment.includes('%') || segment.startsWith('.'))) {
    throw uriError(text, 'has a percent sign or a leading dot in its path');
  }
  return [`https://${authority.replace(/:443$/, '')}`, segments];
}
