/**
 * Finds the publication points that an update empties: they keep none of their served VRPs.
 *
 * Invariant: a point counts as emptied unless one of its VRPs is found in it again.
 */

import { directoryOf } from '@krillmanager/core/validator-limits';
import { KeyTable } from '@krillmanager/rrdp/changes/key-table';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import type { Setup } from '../setup.ts';
import { type Change, isRoa, payloadsOf, tryReadServed } from './removal-change.ts';

/**
 * A CA that only reissues its ROAs changes all of them, too. That is frequent, so only the ROAs of
 * the candidates are parsed.
 * @param candidates the points of which no ROA is unchanged.
 */
export async function findEmptiedPoints(
  setup: Setup,
  { before, after }: Change,
  candidates: readonly string[],
): Promise<readonly string[]> {
  if (candidates.length === 0) return [];
  const emptiedPoints = new Set(candidates);
  const eachVrp = (files: Change['before'], visit: (point: string, key: string) => void) => {
    const { snapshot } = files.notification;
    return eachObject(files.pathOf(snapshot), snapshot.uri, setup.stop, (uri, base64) => {
      const point = directoryOf(uri);
      if (!isRoa(uri) || !emptiedPoints.has(point)) return;
      for (const vrp of payloadsOf(uri, base64)) visit(point, `${point} ${vrp}`);
    });
  };
  const offeredVrps = new KeyTable();
  await eachVrp(after, (_point, key) => offeredVrps.set(key));
  await tryReadServed(setup, () =>
    eachVrp(before, (point, key) => {
      if (offeredVrps.has(key)) emptiedPoints.delete(point);
    }),
  );
  return [...emptiedPoints];
}
