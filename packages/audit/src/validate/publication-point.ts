import { createHash } from 'node:crypto';
import { manifestTimes } from '@krillmanager/rrdp/objects/manifest-times';
import { directoryOf, type PublishedFiles } from '../fetch/published-files.ts';
import { readFileList } from '../read-objects.ts';
import { Rejected } from './rejected.ts';

export const hashOf = (object: Buffer): string => createHash('sha256').update(object).digest('hex');
export const isoTime = (ms: number): string => new Date(ms).toISOString();

/**
 * Parses a published manifest, and checks its validity period.
 * @param rejection gets the end of a sentence about the manifest
 */
export function readManifest(
  der: Buffer | null,
  nowMs: number,
  rejection: (why: string) => Rejected,
) {
  if (der === null) throw rejection('is not published');
  const [hashByName, times] = [readFileList(der), manifestTimes(der)];
  if (!hashByName || !times) throw rejection('is malformed');
  const [thisUpdateMs, endsMs] = [times.thisUpdate * 1000, times.nextUpdate * 1000];
  if (endsMs <= nowMs) throw rejection(`expired at ${isoTime(endsMs)}`);
  if (thisUpdateMs > nowMs) throw rejection(`is not valid before ${isoTime(thisUpdateMs)}`);
  return { der, hashByName, endsMs };
}

/**
 * Reads a CA's manifest at `uri` and the files that it lists. It checks the manifest's validity
 * period and each file's hash, because rpki-client's file mode does not compare a manifest with its
 * files.
 * @param visit is called once for each file. Only its results are kept, to save memory
 * @throws Rejected if relying parties would reject the manifest; Unverifiable if it cannot be
 *   fetched
 */
export function readPublicationPoint<T>(
  uri: string,
  published: PublishedFiles,
  nowMs: number,
  visit: (uri: string, der: Buffer) => T,
) {
  const rejection = (why: string) => new Rejected('manifest', `its manifest ${uri} ${why}`);
  const { der, hashByName, endsMs } = readManifest(published.read(uri), nowMs, rejection);
  const manifest = visit(uri, der);
  const files = new Map<string, T>();
  for (const [name, hash] of hashByName) {
    const file = `${directoryOf(uri)}${name}`;
    const object = published.read(file);
    if (object === null || hashOf(object) !== hash) {
      throw new Rejected('manifest', `${file} is not as its manifest lists it`);
    }
    files.set(file, visit(file, object));
  }
  return { manifest, files, endsMs };
}
