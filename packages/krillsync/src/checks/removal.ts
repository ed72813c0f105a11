/**
 * Measures what an update removes, so that krillsync can hold one that removes too much. There are
 * three stages, each more expensive than the last: read the deltas, compare the URIs of both
 * snapshots, and compare their payloads (VRPs, ASPAs, router keys and CA certificates). The first
 * two stop early if the removal is small.
 *
 * Invariant: only the comparison of payloads reports a large removal. So objects that merely move
 * to other URIs, as in a key rollover, are not lost.
 */

import { statSync } from 'node:fs';
import { sourceLimits } from '../limits.ts';
import { chainFrom, planUpdate } from '../rrdp/plan-update.ts';
import { countPublishes } from '../rrdp/scan-file.ts';
import type { Setup } from '../setup.ts';
import type { VersionFiles } from '../update/rrdp-directory.ts';
import { exceedsShare, type Removal, type RemovalRule } from './hold-rule.ts';
import { type Change, isManifest } from './removal-change.ts';
import { estimateLoss, readSizeByUri } from './removal-estimate.ts';
import { comparePayloads } from './removal-payloads.ts';

/**
 * @returns how many URIs are `removed`, out `of` all served ones. Only the last stage fills in the
 *   lost publication `points`, and the `losses` for each kind of payload.
 */
export async function findRemoval(
  setup: Setup,
  change: Change,
  rule: RemovalRule,
): Promise<Removal> {
  const { before } = change;
  const { namesFreeBytes: smallSnapshotBytes } = { ...sourceLimits, ...setup.limits };
  const isSmallSnapshot =
    statSync(before.pathOf(before.notification.snapshot)).size < smallSnapshotBytes;
  // A small snapshot is cheap to compare, so the shortcut through the deltas is not needed.
  if (isSmallSnapshot) return compareSnapshots(setup, change, rule, 'payloads');
  const smallRemoval = await findSmallRemovalByDeltas(setup, change, rule);
  return smallRemoval ?? compareSnapshots(setup, change, rule, 'uris');
}

/** Stage 1. Returns undefined unless the deltas prove that the removal is small. */
async function findSmallRemovalByDeltas(setup: Setup, change: Change, rule: RemovalRule) {
  const { before, after } = change;
  const [served, offered] = [before.notification, after.notification];
  const plan = planUpdate(served, offered);
  const deltas = chainFrom(served, offered);
  // Deltas are not trusted after a session reset, or if the source has rewritten its history.
  if (plan.do !== 'update' || !plan.trustsDeltas || !deltas?.length) return undefined;
  const withdrawnUris = new Set<string>();
  let netGrowth = 0;
  for (const delta of deltas) {
    await after.scanDelta(delta, {
      publish: ({ text: uri }, _content, replacedHash) => {
        withdrawnUris.delete(uri);
        if (replacedHash === undefined) netGrowth += 1;
      },
      withdraw: ({ text: uri }) => {
        withdrawnUris.add(uri);
        netGrowth -= 1;
      },
    });
  }
  // A withdrawn manifest may mean that a whole CA disappears.
  if ([...withdrawnUris].some(isManifest)) return undefined;
  const totalObjects = await countObjects(setup, change, before);
  // Deltas can be wrong, so they count only if they explain the change in the number of objects.
  if (totalObjects + netGrowth !== (await countObjects(setup, change, after))) return undefined;
  const removal = { of: totalObjects, removed: withdrawnUris.size, points: [] };
  return exceedsShare(removal, rule) ? undefined : removal;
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

/**
 * Stage 2. Estimates the loss from the URIs that disappear and the ROAs that shrink. If the
 * estimate is large, it continues with stage 3.
 * @param lossUnit what to count as lost when estimating the share. Large snapshots use 'uris', the
 *   same measure as in stage 1. That ignores ROAs that only shrink.
 * @throws KrillsyncError if the offered snapshot is invalid.
 */
async function compareSnapshots(
  setup: Setup,
  change: Change,
  { least, percent }: RemovalRule,
  lossUnit: 'payloads' | 'uris',
): Promise<Removal> {
  const offeredSizeByUri = await readSizeByUri(setup, change.after);
  const { counts, lostPayloads, vanishedPoints } = await estimateLoss(
    setup,
    change.before,
    offeredSizeByUri,
  );
  const losesWholeCa = [...vanishedPoints.values()].some((point) => point.lostPayloads >= least);
  const loss = lossUnit === 'payloads' ? lostPayloads : counts.removed;
  // The total of payloads is unknown without parsing all objects, so the object count stands in.
  const losesLargeShare = loss >= least && loss * 100 > counts.of * percent;
  if (!losesWholeCa && !losesLargeShare) return { ...counts, points: [] };
  return {
    ...counts,
    ...(await comparePayloads(setup, change, offeredSizeByUri, vanishedPoints, least)),
  };
}
