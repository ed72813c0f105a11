import { basename } from 'node:path';
import type { ClusterSettings, Step } from '@krillmanager/core';
import {
  count,
  type Difference,
  findDifferences,
  type Ip,
  type Listing,
  onVolume,
  UserError,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/node/local-store';
import { findHolders } from '@krillmanager/node/storage/agreed-files';
import { recordComparison } from '@krillmanager/node/storage/comparison-record';
import { ownAddressIn } from '../init/parse-options.ts';
import type { Context } from '../run/context.ts';
import { desiredCluster } from '../run/desired-cluster.ts';
import { runPlan } from '../run/run-plan.ts';
import { repairOfBricks, takeLock } from '../run/take-lock.ts';

/** A change reaches all copies within this time. */
const settlesMs = 2000;
/** More are no single damage. The disk has to be replaced. */
const mostMended = 100;

/**
 * Reads every copy of the volume from its own disk. GlusterFS does not notice wrong bytes. If one copy
 * differs from all others in a file, they replace that file.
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
  const { holders, newest } = await findHolders(machine.agents, settings);
  const list = async (): Promise<ReadonlyMap<Ip, Listing>> =>
    new Map(
      await Promise.all(holders.map(async (ip) => [ip, await machine.copies.list(ip)] as const)),
    );
  say(`Reading the bricks on ${holders.join(', ')} …`);
  const first = await list();
  let found = findDifferences(first, first);
  if (found.length > 0) {
    await machine.clock.sleep(settlesMs);
    found = findDifferences(first, await list());
  }
  const steps = (options.dryRun ? [] : found.slice(0, mostMended)).flatMap(
    ({ path, odd, right }) =>
      odd === null || right === null || newest.includes(odd)
        ? []
        : [{ kind: 'brick.repair', node: odd, path, right } as const],
  );
  // A repair covers all hard links of a file.
  const byFile = new Map(
    steps.map((step) => [`${step.node} ${step.right} ${basename(step.path)}`, step]),
  );
  if (steps.length > 0) await repair(context, settings, [...byFile.values()]);
  const mended = steps.map(({ node, path }) => ({ node, path }));
  const left = found.filter(({ path }) => !mended.some((each) => each.path === path));
  const differing = left.map(({ path }) => path);
  if (!options.dryRun)
    await recordComparison(machine.local, { atMs: machine.clock.now(), mended, differing });
  const files = Math.max(...[...first.values()].map(({ size }) => size));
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
async function repair(context: Context, settings: ClusterSettings, steps: readonly Step[]) {
  const { machine, options } = context;
  const self = ownAddressIn(settings.nodes, machine.addresses());
  const desired = desiredCluster(settings, await machine.release(), {
    self,
    slaveDeadlineSeconds: 0,
  });
  // It may be the lock's own file. Then no command can have that lock.
  const isLockCorrupt = steps.some((step) => 'path' in step && step.path.startsWith(onVolume.lock));
  const lock = await takeLock(repairOfBricks, machine, { isLocal: isLockCorrupt });
  // With --json, the result stays the only object on standard output.
  const forPeople = { ...context, options: { ...options, json: false } };
  await runPlan(forPeople, { version: 1, steps }, lock, { desired }).finally(lock.release);
}

const describe = ({ path, odd }: Difference): string =>
  odd === null
    ? `✗ ${path}: it is not clear which brick is right. See "The bricks disagree about a file" in troubleshooting.md\n`
    : `✗ ${path}: the brick on ${odd} differs from the others\n`;
