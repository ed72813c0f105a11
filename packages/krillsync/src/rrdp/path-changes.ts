/*
 * Invariant: in the deltas that we offer, no path is both a file and a directory. A client that would
 * need such deltas gets the snapshot instead.
 *
 * Only reading all deltas shows such a path. But a usual file has the extension of an RPKI object, and
 * a usual directory has none. So the deltas are read only while one of them has an unusual path.
 */
import { clashTest, directoryOf } from '@krillmanager/core/validator-limits';
import type { DeltaReference } from '@krillmanager/rrdp/notification';
import type { ObjectSink } from '@krillmanager/rrdp/scan-objects';
import { refuse, SourceError } from '@krillmanager/rrdp/source-error';
import { type RsyncUri, showUri } from '@krillmanager/rrdp/uri';

const extension = /\.(?:asa|cer|crl|gbr|mft|roa|spl|tak)(\/|$)/;

/** "a/b.roa" is usual. "a/b" and "a.roa/b.roa" are not. */
export const isUnusualPath = ({ path }: RsyncUri): boolean => extension.exec(path)?.[1] !== '';

/**
 * @param deltas newest first
 * @returns the newest delta that must not be offered with those after it, and why
 */
export async function findPathChange(
  deltas: readonly DeltaReference[],
  scanDelta: (delta: DeltaReference, sink: ObjectSink) => Promise<void>,
): Promise<{ readonly delta: DeltaReference; readonly error: SourceError } | undefined> {
  /** For each URI, the index of the newest delta that has it. */
  const indexes = new Map<string, number>();
  for (const [index, delta] of deltas.entries()) {
    const add = ({ text }: RsyncUri) => indexes.set(text, indexes.get(text) ?? index);
    try {
      await scanDelta(delta, { publish: add, withdraw: add });
    } catch (error) {
      // It was valid when it was copied. Damage on our disk must not stop all updates.
      if (!(error instanceof SourceError)) throw error;
    }
  }
  const clashUpTo = (last: number): string | undefined => {
    const uris = [...indexes].filter(([, index]) => index <= last).map(([uri]) => uri);
    return uris.find(clashTest(uris.map(directoryOf)));
  };
  if (clashUpTo(deltas.length) === undefined) return undefined;
  // Binary search for the newest delta that clashes with itself or with newer ones.
  let [low, high] = [0, deltas.length - 1];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (clashUpTo(middle) === undefined) low = middle + 1;
    else high = middle;
  }
  const delta = deltas[low];
  const error = refuse(`${showUri(clashUpTo(low) ?? '')} changes between a file and a directory`);
  return delta && { delta, error };
}
