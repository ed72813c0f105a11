import { KeyTable } from '@krillmanager/rrdp/changes/key-table';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import type { ObjectSink } from '@krillmanager/rrdp/scan-objects';
import { refuse } from '@krillmanager/rrdp/source-error';
import { showUri } from '@krillmanager/rrdp/uri';

/** URIs that a snapshot lists repeatedly, with the number of entries before the last one. */
export type RepeatedUris = ReadonlyMap<string, number>;

export const noneRepeated: RepeatedUris = new Map();
const repeatedMaxCount = 1000;

/** @throws SourceError if there are too many for a mere mistake. */
export async function findRepeated(
  path: string,
  what: string,
  stop: AbortSignal,
): Promise<RepeatedUris> {
  const seenUris = new KeyTable();
  const repeated = new Map<string, number>();
  await eachObject(path, what, stop, (uri) => {
    if (seenUris.set(uri)) return;
    repeated.set(uri, (repeated.get(uri) ?? 0) + 1);
    if (repeated.size > repeatedMaxCount) {
      throw refuse(`${what}: lists more than ${repeatedMaxCount} URIs more than once`);
    }
  });
  return repeated;
}

/** Passes only the last entry of each URI. RRDP clients that accept such a snapshot do the same. */
export function lastEntries(sink: ObjectSink, repeated: RepeatedUris): ObjectSink {
  const entriesToSkip = new Map(repeated);
  return {
    publish: (uri, ...object) => {
      const skipCount = entriesToSkip.get(uri.text) ?? 0;
      if (skipCount === 0) sink.publish(uri, ...object);
      else entriesToSkip.set(uri.text, skipCount - 1);
    },
    withdraw: (...object) => sink.withdraw(...object),
  };
}

export function describeRepeated(what: string, repeated: RepeatedUris): string {
  const [uri = ''] = repeated.keys();
  const others = repeated.size > 1 ? ` and ${repeated.size - 1} others` : '';
  return `${what} lists ${showUri(uri)}${others} more than once, which is a fault of the publication server; rsync clients get the last entry, as most RRDP clients do`;
}
