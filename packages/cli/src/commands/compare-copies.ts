import { basename } from 'node:path';
import type { ClusterSettings, Step } from '@krillmanager/core';
import { count, type Difference, onVolume, UserError } from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { recordComparison } from '@krillmanager/storage/compare/comparison-record';
import { examineBricks, type Repair } from '@krillmanager/storage/compare/examine-bricks';
import { ownAddressIn } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';
import { desiredCluster } from '../run/desired-cluster.ts';
import { runPlan } from '../run/run-plan.ts';
import { repairOfBricks, takeLock } from '../run/take-lock.ts';

/** More are no single damage. The disk has to be replaced. */
const mostMended = 100;

/**
 * Reads every copy of the volume from its own disk. GlusterFS does not notice wrong bytes. If one copy
 * differs from all others in a file, they replace that file. A split-brain is resolved, too.
 */
export async function compareCopiesCommand(context: Context): Promise<number> {
  const { machine, options, say, print } = context;
  machine.requireRoot('krillmanager compare-copies');
  const { settings } = await localStore(machine.local).recall();
  if (settings === null) {
    throw new UserError('this server is not a member of a cluster', {
      hint: 'run "krillmanager init" first',
    });
  }
  const { files, found, repairs } = await examineBricks(machine, settings, say);
  const chosen = options.dryRun ? [] : repairs.slice(0, mostMended);
  if (chosen.length > 0) await repair(context, settings, chosen);
  const mended = chosen.map(({ node, path }) => ({ node, path }));
  const left = found.filter(({ path }) => !mended.some((each) => each.path === path));
  const differing = left.map(({ path }) => path);
  if (!options.dryRun)
    await recordComparison(machine.local, { atMs: machine.clock.now(), mended, differing });
  const result = {
    ok: left.length === 0,
    files,
    mended,
    differing: left.map(({ path, odd }) => ({ path, node: odd })),
  };
  const end = left.length === 0 ? `The bricks agree in ${count(files, 'file')}.\n` : '';
  print(result, `${left.map(describe).join('')}${end}`);
  return result.ok ? 0 : 1;
}

/** It observes nothing on the volume, because the corrupt file may be one that a plan reads. */
async function repair(context: Context, settings: ClusterSettings, repairs: readonly Repair[]) {
  const { machine, options } = context;
  const self = ownAddressIn(settings.nodes, machine.addresses());
  const desired = desiredCluster(settings, await machine.release(), {
    self,
    slaveDeadlineSeconds: 0,
  });
  // It may be the lock's own file. Then no command can have that lock.
  const isLockCorrupt = repairs.some(({ path }) => path.startsWith(onVolume.lock));
  const lock = await takeLock(repairOfBricks, machine, { isLocal: isLockCorrupt });
  // With --json, the result stays the only object on standard output.
  const forPeople = { ...context, options: { ...options, json: false } };
  try {
    // The former holder of the lock may have resolved it, and the file may have changed since.
    const still = await machine.copies.refused(
      repairs.filter(({ isSplit }) => isSplit).map(({ path }) => path),
    );
    const steps = stepsOf(repairs.filter(({ isSplit, path }) => !isSplit || still.includes(path)));
    await runPlan(forPeople, { version: 1, steps }, lock, { desired });
  } finally {
    await lock.release();
  }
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

const describe = ({ path, odd }: Difference): string =>
  odd === null
    ? `✗ ${path}: it is not clear which brick is right. See "The bricks disagree about a file" in troubleshooting.md\n`
    : `✗ ${path}: the brick on ${odd} differs from the others\n`;
