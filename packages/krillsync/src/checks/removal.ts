/**
 * Measures what an update removes, so that krillsync can hold one that removes too much. Counting
 * all payloads (VRPs, ASPAs, router keys and CA certificates) is slow. So it first finds the changed
 * objects, and assumes that all their payloads are lost.
 *
 * Invariant: that shortcut only passes what the exact count would pass, if the deltas are true.
 */

import { statSync } from 'node:fs';
import { compareBySnapshot, type FateOf } from '@krillmanager/rrdp/changes/compare-snapshot';
import { type Removal, type RemovalRule, requiresHold } from '@krillmanager/rrdp/changes/hold-rule';
import { chainFrom } from '@krillmanager/rrdp/notification';
import { hasPayloads } from '@krillmanager/rrdp/objects/read-payloads';
import { countPublishes } from '@krillmanager/rrdp/scan-file';
import { sourceLimits } from '../limits.ts';
import { planUpdate } from '../rrdp/plan-update.ts';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import type { Change } from './removal-change.ts';
import { findEmptiedPoints } from './removal-emptied.ts';
import { estimateLoss } from './removal-estimate.ts';
import { comparePayloads } from './removal-payloads.ts';

/**
 * @returns undefined if the rule does not hold the update.
 * @throws SourceError if the offered snapshot is invalid.
 */
export async function findLargeRemoval(
  setup: Setup,
  change: Change,
  rule: RemovalRule,
): Promise<Removal | undefined> {
  const { before, after } = change;
  const { namesFreeBytes: smallSnapshotBytes } = { ...sourceLimits, ...setup.limits };
  const isSmallSnapshot =
    statSync(before.pathOf(before.notification.snapshot)).size < smallSnapshotBytes;
  // A small snapshot is cheap to compare, so its deltas need not be trusted.
  const byDeltas = isSmallSnapshot ? undefined : await compareByDeltas(setup, change);
  if (byDeltas?.isTrivial) return undefined;
  const { snapshot } = after.notification;
  const fateOf =
    byDeltas?.fateOf ?? (await compareBySnapshot(after.pathOf(snapshot), snapshot.uri, setup.stop));
  const estimate = await estimateLoss(setup, before, fateOf, rule);
  const { counts, vanishedPoints, mayBeEmptied, mayBeLarge } = estimate;
  const emptiedPoints = await findEmptiedPoints(setup, change, mayBeEmptied);
  if (!mayBeLarge && emptiedPoints.length === 0) return undefined;
  const losses = await comparePayloads(
    setup,
    change,
    { vanishedPoints, emptiedPoints },
    rule.least,
  );
  const removal = { ...counts, ...losses };
  return requiresHold(removal, rule) ? removal : undefined;
}

/** @returns undefined if the deltas are missing, or cannot be trusted. */
async function compareByDeltas(setup: Setup, change: Change) {
  const { before, after } = change;
  const [served, offered] = [before.notification, after.notification];
  const plan = planUpdate(served, offered);
  const deltas = chainFrom(served, offered);
  // Deltas are not trusted after a session reset, or if the source has rewritten its history.
  if (plan.do !== 'update' || !plan.trustsDeltas || !deltas?.length) return undefined;
  const fateByUri = new Map<string, ReturnType<FateOf>>();
  let netGrowth = 0;
  for (const delta of deltas) {
    await after.scanDelta(delta, {
      publish: ({ text: uri }, _content, replacedHash) => {
        if (replacedHash !== undefined || fateByUri.has(uri)) fateByUri.set(uri, 'replaced');
        if (replacedHash === undefined) netGrowth += 1;
      },
      withdraw: ({ text: uri }) => {
        fateByUri.set(uri, 'withdrawn');
        netGrowth -= 1;
      },
    });
  }
  const totalObjects = await countObjects(setup, change, before);
  // Deltas can be wrong, so they count only if they explain the change in the number of objects.
  if (totalObjects + netGrowth !== (await countObjects(setup, change, after))) return undefined;
  const changedObjects = [...fateByUri.keys()].filter(hasPayloads).length;
  // Without `--max-removal`, only a warning is at stake. That is not worth a scan at each update.
  const negligibleObjects = setup.maxRemoval ? 0 : totalObjects / 10;
  const fateOf: FateOf = (uri) => fateByUri.get(uri) ?? 'unchanged';
  return { fateOf, isTrivial: changedObjects <= negligibleObjects };
}

/**
 * A snapshot's objects are usually counted during its download. The number is then in its record:
 * in `staged` if this update has fetched it, or in `state` if an earlier one has.
 */
async function countObjects({ stop }: Setup, { after, state }: Change, files: VersionFiles) {
  const { snapshot } = files.notification;
  const fileRecord = [...after.staged, state.files.get(snapshot.path)].find(
    (file) => file?.hash === snapshot.hash,
  );
  return fileRecord?.publishes ?? (await countPublishes(files.pathOf(snapshot), stop));
}
