import { createHash } from 'node:crypto';
import { manifestTimes } from '@krillmanager/krillsync/objects';
import { directoryOf, type PublishedFiles } from './published-files.ts';
import { readFileList } from './read-objects.ts';
import { Rejected } from './rejected.ts';

export const hashOf = (object: Buffer): string => createHash('sha256').update(object).digest('hex');
export const iso = (ms: number): string => new Date(ms).toISOString();

/**
 * Reads a manifest and its files. rpki-client's file mode does not compare the two.
 * @param take gets each file once, so that not all are in memory
 * @throws Rejected, OutOfReach
 */
export function readPoint<T>(
  uri: string,
  published: PublishedFiles,
  nowMs: number,
  take: (uri: string, der: Buffer) => T,
) {
  const rejected = (why: string) => new Rejected('manifest', why);
  const der = published.read(uri);
  if (der === null) throw rejected(`its manifest ${uri} is not published`);
  const [listed, times] = [readFileList(der), manifestTimes(der)];
  if (!listed || !times) throw rejected(`${uri} is no manifest`);
  const [beginsMs, endsMs] = [times.thisUpdate * 1000, times.nextUpdate * 1000];
  if (endsMs <= nowMs) throw rejected(`its manifest expired at ${iso(endsMs)}`);
  if (beginsMs > nowMs) throw rejected(`its manifest is not valid before ${iso(beginsMs)}`);
  const manifest = take(uri, der);
  const files = new Map<string, T>();
  for (const [name, hash] of listed) {
    const file = `${directoryOf(uri)}${name}`;
    const object = published.read(file);
    if (object === null || hashOf(object) !== hash) {
      throw rejected(`${file} is not as its manifest lists it`);
    }
    files.set(file, take(file, object));
  }
  return { manifest, files, endsMs };
}
