import { basename } from 'node:path';
import type { ClusterSettings, Difference, HostFiles, Step } from '@krillmanager/core';
import { onVolume, repairOfBricks } from '@krillmanager/core';
import { recallMembership } from '@krillmanager/host';
import type { JobContext } from '@krillmanager/tasks';
import { historyShares } from '../brick/brick-files.ts';
import { type Comparison, readComparison, recordComparison } from './comparison-record.ts';
import { type BrickPorts, examineBricks, type Repair } from './examine-bricks.ts';

/** More are no single damage. The disk has to be replaced. */
const maxRepairs = 100;

export interface ComparisonContext extends JobContext<BrickPorts & { readonly local: HostFiles }> {
  /** Takes the cluster's locks, asks for the steps, and executes them. */
  readonly runSteps: (
    lock: { readonly holder: string; readonly isLocal: boolean },
    settings: ClusterSettings,
    steps: () => Promise<readonly Step[]>,
  ) => Promise<void>;
}

export interface Compared {
  readonly files: number;
  readonly repaired: NonNullable<Comparison['mended']>;
  readonly differing: readonly Difference[];
}

/**
 * Reads every brick from its own disk, because GlusterFS does not notice wrong bytes. If one brick
 * differs from all others in a file, they replace that file. A split-brain is resolved, too.
 */
export async function compareBricks(
  context: ComparisonContext,
  { dryRun = false, daily = false } = {},
): Promise<Compared> {
  const { machine, say } = context;
  const { settings } = await recallMembership(machine.local);
  const last = await readComparison(machine.local).catch(() => null);
  // A file that differed has to be read again, or its fault would end without a repair.
  const isPartial = daily && !last?.awaitsHeal && !last?.differing?.length;
  const share = last?.nextShare ?? 0;
  const { files, found, repairs } = await examineBricks(
    machine,
    settings,
    say,
    isPartial ? share : undefined,
  );
  const chosen = dryRun ? [] : repairs.slice(0, maxRepairs);
  if (chosen.length > 0) await repair(context, settings, chosen);
  const repaired = chosen.map(({ node, path }) => ({ node, path }));
  const differing = found.filter(({ path }) => !repaired.some((each) => each.path === path));
  if (!dryRun) {
    await recordComparison(machine.local, {
      atMs: machine.clock.now(),
      nextShare: isPartial ? (share + 1) % historyShares : 0,
      mended: repaired,
      differing: differing.map(({ path }) => path),
    });
  }
  return { files, repaired, differing };
}

function repair(
  { machine, runSteps }: ComparisonContext,
  settings: ClusterSettings,
  repairs: readonly Repair[],
): Promise<void> {
  // It may be the lock's own file. Then no command can have that lock.
  const isLocal = repairs.some(({ path }) => path.startsWith(onVolume.lock));
  return runSteps({ holder: repairOfBricks, isLocal }, settings, async () => {
    // The former holder of the lock may have resolved it, and the file may have changed since.
    const still = await machine.bricks.refused(
      repairs.filter(({ isSplit }) => isSplit).map(({ path }) => path),
    );
    return stepsOf(repairs.filter(({ isSplit, path }) => !isSplit || still.includes(path)));
  });
}

/** One step covers all hard links of a file. */
function stepsOf(repairs: readonly Repair[]): readonly Step[] {
  const byFile = new Map(
    repairs.map((each) => [`${each.node} ${each.right} ${basename(each.path)}`, each]),
  );
  return [...byFile.values()].map(({ node, path, right }) => ({
    kind: 'brick.repair',
    node,
    path,
    right,
  }));
}
