import { createHash } from 'node:crypto';
import { manifestTimes } from '@krillmanager/krillsync/objects';
import { directoryOf, type PublishedFiles } from '../fetch/published-files.ts';
import { readFileList } from '../read-objects.ts';
import { Rejected } from './rejected.ts';

export const hashOf = (object: Buffer): string => createHash('sha256').update(object).digest('hex');
export const isoTime = (ms: number): string => new Date(ms).toISOString();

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
  const rejection = (why: string) => new Rejected('manifest', why);
  const der = published.read(uri);
  if (der === null) throw rejection(`its manifest ${uri} is not published`);
  const [hashByName, times] = [readFileList(der), manifestTimes(der)];
  if (!hashByName || !times) throw rejection(`${uri} is no manifest`);
  const [thisUpdateMs, endsMs] = [times.thisUpdate * 1000, times.nextUpdate * 1000];
  if (endsMs <= nowMs) throw rejection(`its manifest expired at ${isoTime(endsMs)}`);
  if (thisUpdateMs > nowMs)
    throw rejection(`its manifest is not valid before ${isoTime(thisUpdateMs)}`);
  const manifest = visit(uri, der);
  const files = new Map<string, T>();
  for (const [name, hash] of hashByName) {
    const file = `${directoryOf(uri)}${name}`;
    const object = published.read(file);
    if (object === null || hashOf(object) !== hash) {
      throw rejection(`${file} is not as its manifest lists it`);
    }
    files.set(file, visit(file, object));
  }
  return { manifest, files, endsMs };
}
