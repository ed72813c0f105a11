import { orWhenMissing } from '@krillmanager/host';
import { readManifestDates, readNotification } from '@krillmanager/krill-data';

/**
 * An unpatched Krill gives two manifests within a second the same thisUpdate. A validator that has the
 * first refuses the second. This follows Krill's deltas, and finds such manifests.
 * @returns a function that gives the URIs whose newest manifest is one of them, each time only new ones
 */
export function followManifests(data: string): () => Promise<ReadonlySet<string>> {
  const dates = new Map<string, string>();
  let read: ReadonlySet<string> | null = null;
  return async () => {
    const listed = listDeltas((await readNotification(data)) ?? '');
    // A failover may have come between two manifests. Older ones were checked by the last supervisor.
    const known = read ?? new Set(listed.slice(0, -recentDeltas));
    const repeated = new Set<string>();
    const found = new Map<string, string>();
    for (const delta of listed.filter((each) => !known.has(each))) {
      // A session reset beside a serial may have removed it for good.
      for (const [uri, date] of await orWhenMissing([], readManifestDates(data, delta))) {
        if (date === (found.get(uri) ?? dates.get(uri))) repeated.add(uri);
        else repeated.delete(uri);
        found.set(uri, date);
      }
    }
    // Only now, so that the look after a failed one finds the same.
    for (const [uri, date] of found) dates.set(uri, date);
    read = new Set(listed);
    return repeated;
  };
}

const recentDeltas = 10;

/** Their paths below the RRDP directory, the oldest first. */
const listDeltas = (notification: string): readonly string[] =>
  [...notification.matchAll(/\/([\da-f-]{36}\/(\d+)\/\w+\/delta\.xml)"/g)]
    .toSorted((a, b) => Number(a[2]) - Number(b[2]))
    .map(([, path = '']) => path);
