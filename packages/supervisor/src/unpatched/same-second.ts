import { type ManifestStamp, readManifestStamps, readNotification } from '@krillmanager/krill-data';

/**
 * An unpatched Krill gives two manifests within a second the same thisUpdate. A validator that has the first
 * refuses the second. This follows Krill's snapshots, because a small repository has too few deltas.
 * @returns a function that gives the URIs of manifests that may repeat the date of their predecessor. Each is
 * returned once
 */
export function followManifests(data: string): () => Promise<ReadonlySet<string>> {
  let lastNotification: string | null = null;
  let stamps: ReadonlyMap<string, ManifestStamp> = new Map();
  let suspectUris: ReadonlySet<string> = new Set();
  return async () => {
    const notification = await readNotification(data);
    const isKnown = notification === null || notification === lastNotification;
    const currentStamps = isKnown ? stamps : await readManifestStamps(data, notification);
    const changedStamps = [...currentStamps].filter(
      ([uri, { number }]) => number !== stamps.get(uri)?.number,
    );
    // Report a suspect only once it stops changing: during a burst, Krill replaces the manifest anyway.
    const settledUris = suspectUris.difference(new Map(changedStamps));
    const isFirst = lastNotification === null;
    const repeats = changedStamps.filter(
      ([uri, stamp]) => !isFirst && mayRepeat(stamp, stamps.get(uri)),
    );
    lastNotification = notification;
    stamps = currentStamps;
    suspectUris = new Set(repeats.map(([uri]) => uri));
    return settledUris;
  };
}

/** A larger jump of the manifest number comes from a reissue, which is repeated anyway. */
const longestBurst = 10_000n;

/** If a manifest was missed between the two, its date is not known. */
function mayRepeat(stamp: ManifestStamp, previous: ManifestStamp | undefined): boolean {
  const step = stamp.number - (previous?.number ?? 0n);
  return (step > 1n && step < longestBurst) || stamp.thisUpdate === previous?.thisUpdate;
}
