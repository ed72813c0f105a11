import { loadMembership } from '@krillmanager/host';
import { historyShares } from '../brick/list-brick.ts';
import type { Repair } from './choose-repairs.ts';
import { type Comparison, readComparison, recordComparison } from './comparison-record.ts';
import type { Difference } from './count-votes.ts';
import { examineBricks } from './examine-bricks.ts';
import { type ComparisonContext, notRepaired, repairBricks } from './repair-bricks.ts';

/** With more differences than this, the disk is failing and has to be replaced. */
const maxRepairs = 100;

export interface ComparisonResult {
  readonly files: number;
  readonly repaired: NonNullable<Comparison['mended']>;
  readonly differing: readonly Difference[];
}

/**
 * Reads every brick from its own disk, because GlusterFS does not notice wrong bytes. An intact copy
 * replaces a damaged one. Otherwise a brick that differs from all others gets their file.
 * @throws UserError if a brick differs that may only be behind, except in a dry run
 */
export async function compareBricks(
  context: ComparisonContext,
  { dryRun = false, daily = false, isAutomatic = false, mayRepair = true } = {},
): Promise<ComparisonResult> {
  const { machine, log } = context;
  const { settings } = await loadMembership(machine.local);
  const lastComparison = await readComparison(machine.local).catch(() => null);
  // A file that differed has to be read again, or its fault would end without a repair.
  const isPartial = daily && !lastComparison?.awaitsHeal && !lastComparison?.differing?.length;
  const share = lastComparison?.nextShare ?? 0;
  const { files, allDifferences, dueDifferences, repairs, postponed, mayBeBehind } =
    await examineBricks(machine, settings, log, {
      share: isPartial ? share : undefined,
      isAutomatic,
    });
  if (dryRun) {
    if (postponed !== null) log(`Some files would not be repaired now, because ${postponed}.`);
    return { files, repaired: [], differing: allDifferences };
  }
  const chosenRepairs = mayRepair ? repairs.slice(0, maxRepairs) : [];
  const { finishedRepairs, pendingRepairs } = await repairBricks(context, settings, chosenRepairs, {
    isAutomatic,
    mayBeBehind,
  });
  const repaired = finishedRepairs.map(({ node, path }) => ({ node, path }));
  const hasPath = (list: readonly Repair[], path: string) =>
    list.some((each) => each.path === path);
  const differing = dueDifferences.filter(
    ({ path }) => !hasPath(chosenRepairs, path) || hasPath(pendingRepairs, path),
  );
  // A comparison that has only postponed files stays due.
  if (postponed === null || dueDifferences.length > 0) {
    await recordComparison(machine.local, {
      atMs: machine.clock.now(),
      nextShare: isPartial ? (share + 1) % historyShares : 0,
      mended: finishedRepairs.map(({ node, path, isSplit }) => ({
        node,
        path,
        ...(isSplit && { isSplit }),
      })),
      differing: differing.map(({ path }) => path),
    });
  }
  if (postponed !== null) throw notRepaired(postponed);
  return { files, repaired, differing };
}
