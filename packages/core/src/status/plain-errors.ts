/** The words of Node and OpenSSL for an error, as an operator can read them. The logs keep the original. */

const errnoWords: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'address not available',
  EAGAIN: 'resource temporarily unavailable',
  EAI_AGAIN: 'temporary DNS failure',
  EBADF: 'bad file descriptor',
  EBUSY: 'resource busy',
  ECONNABORTED: 'connection aborted',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EDQUOT: 'disk quota exceeded',
  EEXIST: 'file already exists',
  EHOSTUNREACH: 'no route to host',
  EINVAL: 'invalid argument',
  EIO: 'i/o error',
  EISDIR: 'is a directory',
  ELOOP: 'too many symbolic links',
  EMFILE: 'too many open files',
  ENETUNREACH: 'network unreachable',
  ENOENT: 'no such file or directory',
  ENOMEM: 'out of memory',
  ENOSPC: 'no space left on device',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
  ENOTFOUND: 'name not found in DNS',
  EPERM: 'operation not permitted',
  EPIPE: 'connection closed',
  EROFS: 'read-only file system',
  ETIMEDOUT: 'connection timed out',
  // Node's texts for these say nothing of GlusterFS, which is their source.
  ENOTCONN: 'the volume is not connected to enough bricks',
  ESTALE: 'stale file handle',
  'Unknown system error -116': 'stale file handle',
};

/** A directory that a process holds open. What follows is relative to it. */
const descriptorPath = /\/proc\/(?:self|\d+)\/fd\/\d+\/*/g;
/** "EIO: i/o error, rename 'a' -> 'b'" */
const fileError =
  /\b(E[A-Z]{2,}|Unknown system error -\d+): ([^,;:]+), (?:[a-z]+ '([^']*)'(?: -> '[^']*')?|(?:read|write|close|f(?:data)?sync|fstat)\b)/g;
/** "connect ECONNREFUSED 127.0.0.1:443", or an errno alone. One in a path or a name stays. */
const errno =
  /(?<![\w/.-])(?:(?:connect|read|write|getaddrinfo) )?(E[A-Z_]{2,})(?![\w/-]|\.\w)(?: ([\w/:][^\s;,]*[.:/]\w+))?/g;
/** "write EPROTO THREAD:error:CODE:LIBRARY:FUNCTION:REASON:FILE:LINE:DETAIL", with a line for each layer. */
const opensslError =
  /(?:(?:read|write) EPROTO )?(?:[\dA-F]+:)?error:[\dA-F]{8}:[^:]*:[^:]*:([^:;\n]+)(?::[^;]*)?/g;

const withPlace = (words: string, place?: string): string =>
  place ? `${words} (${place})` : words;

export const withPlainErrors = (text: string): string =>
  text
    .replaceAll(descriptorPath, '')
    .replaceAll(opensslError, 'TLS error ($1)')
    .replaceAll(fileError, (_, code: string, words: string, path?: string) =>
      withPlace(errnoWords[code] ?? words, path),
    )
    .replaceAll(errno, (original, code: string, address?: string) => {
      const words = errnoWords[code];
      return words === undefined ? original : withPlace(words, address);
    });
