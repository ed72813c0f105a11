import { type ManifestStamp, readManifestStamps, readNotification } from '@krillmanager/krill-data';

/**
 * An unpatched Krill gives two manifests within a second the same thisUpdate. A validator that has the
 * first refuses the second. This follows Krill's snapshots, because a small repository has too few deltas.
 * @returns a function that gives the URIs of manifests that may be such a second one, each once
 */
export function followManifests(data: string): () => Promise<ReadonlySet<string>> {
  let checked: string | null = null;
  let stamps: ReadonlyMap<string, ManifestStamp> = new Map();
  let doubtful: ReadonlySet<string> = new Set();
  return async () => {
    const notification = await readNotification(data);
    const isKnown = notification === null || notification === checked;
    const now = isKnown ? stamps : await readManifestStamps(data, notification);
    const changed = [...now].filter(([uri, { number }]) => number !== stamps.get(uri)?.number);
    // While a burst goes on, Krill replaces the manifest anyway.
    const left = doubtful.difference(new Map(changed));
    const isFirst = checked === null;
    const repeats = changed.filter(([uri, stamp]) => !isFirst && mayRepeat(stamp, stamps.get(uri)));
    [checked, stamps, doubtful] = [notification, now, new Set(repeats.map(([uri]) => uri))];
    return left;
  };
}

/** A larger step is that of a reissue, which is repeated anyway. */
const longestBurst = 10_000n;

/** If one was missed between the two, its date is not known. */
function mayRepeat(stamp: ManifestStamp, before: ManifestStamp | undefined): boolean {
  const step = stamp.number - (before?.number ?? 0n);
  return (step > 1n && step < longestBurst) || stamp.thisUpdate === before?.thisUpdate;
}
