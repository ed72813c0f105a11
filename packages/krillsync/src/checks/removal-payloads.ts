/**
 * Counts the payloads (VRPs, ASPAs, router keys and CA certificates) that relying parties lose
 * between the served version, `before`, and the offered one, `after`.
 *
 * Invariant: a payload that moves to another URI or publication point is not lost.
 */

import { directoryOf } from '@krillmanager/core/validator-limits';
import { type Payloads, readPayloads } from '../objects/read-payloads.ts';
import type { ObjectSink } from '../rrdp/scan-objects.ts';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import type { Loss, Removal } from './hold-rule.ts';
import { KeyTable } from './key-table.ts';
import { type Change, tryReadServed } from './removal-change.ts';

/**
 * Finds the served payloads that no offered object has. A ROA's payloads are compared one
 * by one. Any other object is lost only if both its URI and its payload disappear.
 * @param vanishedPoints the points that lose all their URIs, with their number of objects.
 * @param least points with fewer objects and fewer payloads than this are not reported.
 */
export async function comparePayloads(
  setup: Setup,
  { before, after }: Change,
  offeredSizeByUri: KeyTable,
  vanishedPoints: ReadonlyMap<string, { readonly objects: number }>,
  least: number,
): Promise<Pick<Removal, 'points' | 'losses'>> {
  const offeredPayloads = await readPayloadKeys(after);
  const { count, losses, points } = lossCounter([...vanishedPoints.keys()]);
  const servedSink = payloadSink((uri, payloads) => {
    const what = payloads?.what ?? 'other objects';
    const isReplaced = what !== 'ROA payloads' && offeredSizeByUri.has(uri);
    // An object without readable payloads counts as one payload, which its URI identifies.
    const keys = payloads?.keys ?? [uri];
    count(uri, what, keys, (key) => isReplaced || offeredPayloads.has(key));
  });
  await tryReadServed(setup, () => before.scanSnapshot(servedSink));
  const lostPoints = [...points].filter(([uri, { lost, kept }]) => {
    const losesAllPayloads = lost > 0 && kept === 0;
    const objectCount = vanishedPoints.get(uri)?.objects ?? 0;
    return losesAllPayloads && (lost >= least || objectCount >= least);
  });
  return {
    points: lostPoints.map(([uri]) => uri).toSorted(),
    losses: [...losses].map(([what, loss]): Loss => ({ what, ...loss })),
  };
}

async function readPayloadKeys(files: VersionFiles): Promise<KeyTable> {
  const keys = new KeyTable();
  await files.scanSnapshot(
    payloadSink((_, payloads) => {
      for (const key of payloads?.keys ?? []) keys.set(key);
    }),
  );
  return keys;
}

/** `losses` counts distinct payloads by kind. `points` counts all those in the given points. */
function lossCounter(pointUris: readonly string[]) {
  const countedPayloads = new KeyTable();
  const losses = new Map<string, { lost: number; of: number }>();
  const points = new Map(pointUris.map((uri) => [uri, { lost: 0, kept: 0 }]));
  const count = (
    uri: string,
    what: string,
    keys: readonly string[],
    isKept: (key: string) => boolean,
  ): void => {
    const loss = losses.get(what) ?? { lost: 0, of: 0 };
    const point = points.get(directoryOf(uri));
    for (const key of keys) {
      const outcome = isKept(key) ? 'kept' : 'lost';
      if (point) point[outcome] += 1;
      const isFirstOccurrence = countedPayloads.set(key);
      if (!isFirstOccurrence) continue;
      loss.of += 1;
      if (outcome === 'lost') loss.lost += 1;
    }
    losses.set(what, loss);
  };
  return { count, losses, points };
}

/** Leaves out manifests and CRLs. They have other names after a CA has changed its key. */
const payloadSink = (visit: (uri: string, payloads: Payloads | undefined) => void): ObjectSink => ({
  publish: ({ text: uri }, content) => {
    if (!/\.(mft|crl)$/.test(uri)) visit(uri, readPayloads(uri, content));
  },
  withdraw() {},
});
