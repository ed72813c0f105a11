/**
 * Counts the payloads (VRPs, ASPAs, router keys and CA certificates) that relying parties lose
 * between the served version, `before`, and the offered one, `after`.
 *
 * Invariant: a payload that moves to another URI or publication point is not lost.
 */

import { directoryOf } from '@krillmanager/core/validator-limits';
import type { Loss, Removal } from '@krillmanager/rrdp/changes/hold-rule';
import { KeyTable } from '@krillmanager/rrdp/changes/key-table';
import { hasPayloads, readPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import type { ObjectSink } from '@krillmanager/rrdp/scan-objects';
import type { Setup } from '../setup.ts';
import { type Change, isRoa, tryReadServed } from './removal-change.ts';

/**
 * Finds the served payloads that no offered object has. A ROA's payloads are compared one
 * by one. Any other object is lost only if both its URI and its payload disappear.
 * @param vanishedPoints the points that lose all their URIs.
 * @param emptiedPoints the points that keep none of their VRPs. Their losses are added up, because a
 *   CA has one point for each resource class, and the snapshot does not say which belong together.
 * @param minLoss points that lose fewer payloads are not reported.
 */
export async function comparePayloads(
  setup: Setup,
  { before, after }: Change,
  { vanishedPoints, emptiedPoints }: Record<'vanishedPoints' | 'emptiedPoints', readonly string[]>,
  minLoss: number,
): Promise<Pick<Removal, 'points' | 'losses'>> {
  const [offeredUris, offeredPayloads] = [new KeyTable(), new KeyTable()];
  await after.scanSnapshot(
    payloadSink((uri, _what, keys) => {
      offeredUris.set(uri);
      for (const key of keys) offeredPayloads.set(key);
    }),
  );
  // Several objects may have the same payload. These tables let it count once.
  const servedPayloads = new KeyTable();
  const lostPayloads = new KeyTable();
  const lostInPoints = new KeyTable();
  const lossByKind = new Map<string, { lost: number; of: number }>();
  const lossByPoint = new Map(
    [...vanishedPoints, ...emptiedPoints].map((uri) => [uri, { lost: 0, lostVrps: 0 }]),
  );
  const servedSink = payloadSink((uri, what, keys) => {
    const isReplaced = what !== 'ROA payloads' && offeredUris.has(uri);
    const loss = lossByKind.getOrInsert(what, { lost: 0, of: 0 });
    const point = lossByPoint.get(directoryOf(uri));
    for (const key of keys) {
      loss.of += Number(servedPayloads.set(key));
      if (isReplaced || offeredPayloads.has(key)) continue;
      loss.lost += Number(lostPayloads.set(key));
      if (!point || !lostInPoints.set(`${directoryOf(uri)} ${key}`)) continue;
      point.lost += 1;
      point.lostVrps += Number(isRoa(uri));
    }
  });
  await tryReadServed(setup, () => before.scanSnapshot(servedSink));
  const lossAt = (uri: string) => lossByPoint.get(uri) ?? { lost: 0, lostVrps: 0 };
  const emptiedLoss = emptiedPoints.reduce((sum, uri) => sum + lossAt(uri).lostVrps, 0);
  const lostPoints = new Set([
    ...vanishedPoints.filter((uri) => lossAt(uri).lost >= minLoss),
    ...emptiedPoints.filter((uri) => emptiedLoss >= minLoss && lossAt(uri).lostVrps > 0),
  ]);
  return {
    points: [...lostPoints].toSorted(),
    losses: [...lossByKind].map(([what, loss]): Loss => ({ what, ...loss })),
  };
}

const payloadSink = (
  visit: (uri: string, what: string, keys: readonly string[]) => void,
): ObjectSink => ({
  publish: ({ text: uri }, content) => {
    if (!hasPayloads(uri)) return;
    // An object without readable payloads counts as one payload, which its URI identifies.
    const { what = 'other objects', keys = [uri] } = readPayloads(uri, content) ?? {};
    visit(uri, what, keys);
  },
  withdraw() {},
});
