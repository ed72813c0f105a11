/*
 * A validator refuses a whole RRDP snapshot for one object beyond its limits. These are the strictest
 * of rpki-client 8.2 to 9.8, Routinator and FORT (docs/host-a-customer.md has the table).
 */

/** rpki-client before 9.3, and its main branch again, takes 4,000,000 bytes. It counts the white space around the base64. */
export const objectMaxBytes = 3_999_990;
/** The size at which to warn. A manifest or CRL grows slowly, so its publisher still has time to act. */
export const objectWarningBytes = 3_000_000;
export const objectMinBytes = 100;
/** A path has 1,023 bytes on OpenBSD, and rpki-client puts about 70 of its own first. */
export const uriMaxLength = 950;
/** rpki-client and FORT store each object as a file. */
export const nameMaxLength = 255;

/** Why validators refuse an object, as the end of a sentence. Undefined if they take it. */
export function whyRefused(
  uri: string,
  bytes: number,
  maxUriLength = uriMaxLength,
): string | undefined {
  if (uri.length > maxUriLength) return `has a URI of more than ${maxUriLength} characters`;
  if (!uri.startsWith('rsync://')) return 'does not begin with "rsync://" in lower case';
  if (uri.includes('/.')) return 'has a name that begins with a dot';
  if (uri.endsWith('/')) return 'has no file name';
  if (uri.length > nameMaxLength && uri.split('/').some(({ length }) => length > nameMaxLength)) {
    return `has a name of more than ${nameMaxLength} characters`;
  }
  if (bytes > objectMaxBytes) return `has ${bytes} bytes, and the limit is ${objectMaxBytes}`;
  if (bytes < objectMinBytes) return `has ${bytes} bytes, and the minimum is ${objectMinBytes}`;
  return undefined;
}

/** The directory of a URI, with its trailing slash. */
export const directoryOf = (uri: string): string => uri.slice(0, uri.lastIndexOf('/') + 1);

/** @returns a test for an object that is a file where another object needs a directory */
export function clashTest(directories: Iterable<string>): (uri: string) => boolean {
  const sorted = [...new Set(directories)].sort();
  return (uri) => {
    const asDirectory = `${uri}/`;
    // Binary search for the first directory that sorts at or after `asDirectory`. Only that one needs to be tested.
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((sorted[middle] ?? '') < asDirectory) low = middle + 1;
      else high = middle;
    }
    return sorted[low]?.startsWith(asDirectory) === true;
  };
}
