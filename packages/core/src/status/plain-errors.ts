/** The words of Node and OpenSSL for an error, as an operator can read them. The logs keep the original. */

const networkErrors: Readonly<Record<string, string>> = {
  EADDRNOTAVAIL: 'address not available',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network unreachable',
  ENOENT: 'no such socket',
  EPIPE: 'connection closed',
  ETIMEDOUT: 'connection timed out',
};

/** Node's texts for these two say nothing of GlusterFS, which is their source. */
const volumeErrors: Readonly<Record<string, string>> = {
  ENOTCONN: 'the volume is not connected to enough bricks',
  'Unknown system error -116': 'stale file handle',
};

/** A directory that a process holds open. What follows is relative to it. */
const descriptorPath = /\/proc\/(?:self|\d+)\/fd\/\d+\/*/g;
/** "EIO: i/o error, rename 'a' -> 'b'" */
const fileError =
  /\b(E[A-Z]{2,}|Unknown system error -\d+): ([^,;:]+), (?:[a-z]+ '([^']*)'(?: -> '[^']*')?|(?:read|write|close|f(?:data)?sync|fstat)\b)/g;
/** "connect ECONNREFUSED 127.0.0.1:443" */
const networkError = /\b(?:connect|read|write) (E[A-Z]{2,})(?: ([\d/:a-f][^\s;,]*[.:/]\w+))?/g;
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
      withPlace(volumeErrors[code] ?? words, path),
    )
    .replaceAll(networkError, (original, code: string, address?: string) => {
      const words = networkErrors[code];
      return words === undefined ? original : withPlace(words, address);
    });
