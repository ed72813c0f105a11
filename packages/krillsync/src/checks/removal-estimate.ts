/**
 * Cheaply tells whether an update may lose so many payloads (VRPs, ASPAs, keys, certificates) that it is held.
 * A publication point has vanished if it had a manifest and keeps none of its URIs. It may be
 * emptied if none of its ROAs is unchanged.
 *
 * Invariant: it never underestimates the loss, and never overestimates what is served.
 */

import { directoryOf } from '@krillmanager/core/validator-limits';
import type { FateOf } from '@krillmanager/rrdp/changes/compare-snapshot';
import type { RemovalRule } from '@krillmanager/rrdp/changes/hold-rule';
import { KeyTable } from '@krillmanager/rrdp/changes/key-table';
import { eachObject } from '@krillmanager/rrdp/scan-file';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import { isRoa, payloadsOf, tryReadServed } from './removal-change.ts';

export async function estimateLoss(
  setup: Setup,
  served: VersionFiles,
  fateOf: FateOf,
  { least, percent, holdsEmptied }: RemovalRule,
) {
  const points = new Map<string, ReturnType<typeof emptyPoint>>();
  const counts = { of: 0, removed: 0 };
  let maxLoss = 0;
  const path = served.pathOf(served.notification.snapshot);
  const scan = (visit: (uri: string, base64: Buffer) => void) =>
    tryReadServed(setup, () => eachObject(path, path, setup.stop, visit));
  await scan((uri, base64) => {
    const fate = fateOf(uri, base64);
    const loss = fate === 'unchanged' ? 0 : payloadsOf(uri, base64).length;
    const point = points.getOrInsertComputed(directoryOf(uri), emptyPoint);
    point.hasManifest ||= uri.endsWith('.mft');
    point.keepsUri ||= fate !== 'withdrawn';
    point.maxLoss += loss;
    point.keepsRoa ||= isRoa(uri) && fate === 'unchanged';
    point.maxVrpLoss += isRoa(uri) ? loss : 0;
    maxLoss += loss;
    counts.of += 1;
    counts.removed += Number(fate === 'withdrawn');
  });
  const vanishedPoints = [...points]
    .filter(([, point]) => point.hasManifest && !point.keepsUri && point.maxLoss >= least)
    .map(([uri]) => uri);
  const rewritten = [...points].filter(([, point]) => !point.keepsRoa && point.maxVrpLoss > 0);
  const maxVrpLoss = rewritten.reduce((sum, [, point]) => sum + point.maxVrpLoss, 0);
  const mayBeEmptied = holdsEmptied && maxVrpLoss >= least ? rewritten.map(([uri]) => uri) : [];
  const estimate = { counts, vanishedPoints, mayBeEmptied };
  if (maxLoss < least || vanishedPoints.length > 0)
    return { ...estimate, mayBeLarge: maxLoss >= least };

  // Parsing is slow, so it ends once enough payloads are served to make the loss a small share.
  const servedPayloads = new KeyTable();
  const isLargeShare = () => maxLoss * 100 > servedPayloads.size * percent;
  await scan((uri, base64) => {
    if (isLargeShare()) for (const key of payloadsOf(uri, base64)) servedPayloads.set(key);
  });
  return { ...estimate, mayBeLarge: isLargeShare() };
}

const emptyPoint = () => ({
  maxLoss: 0,
  maxVrpLoss: 0,
  hasManifest: false,
  keepsUri: false,
  keepsRoa: false,
});
