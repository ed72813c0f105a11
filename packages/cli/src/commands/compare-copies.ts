import { localStore, recordComparison } from '@krillmanager/agent';
import {
  count,
  type Difference,
  findDifferences,
  type Ip,
  type Listing,
  statusOfAll,
  UserError,
} from '@krillmanager/core';
import type { Context } from '../run/context.ts';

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
  const holders = await findHolders(context);
  const list = async (): Promise<ReadonlyMap<Ip, Listing>> =>
    new Map(
      await Promise.all(holders.map(async (ip) => [ip, await machine.copies.list(ip)] as const)),
    );
  say(`Reading the copies on ${holders.join(', ')} …`);
  const first = await list();
  let found = findDifferences(first, first);
  if (found.length > 0) {
    await machine.clock.sleep(settlesMs);
    found = findDifferences(first, await list());
  }
  const mended: { node: Ip; path: string }[] = [];
  for (const { path, odd, right } of options.dryRun ? [] : found.slice(0, mostMended)) {
    if (odd === null || right === null) continue;
    say(`Replacing ${path} on ${odd} …`);
    await machine.copies.replaceFile(odd, path, right);
    mended.push({ node: odd, path });
  }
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
  const end = left.length === 0 ? `The copies agree in ${count(files, 'file')}.\n` : '';
  print(result, `${left.map(describe).join('')}${end}`);
  return result.ok ? 0 : 1;
}

const describe = ({ path, odd }: Difference): string =>
  odd === null
    ? `✗ ${path}: it is not clear which copy is right. See "The copies disagree about a file" in troubleshooting.md\n`
    : `✗ ${path}: the copy on ${odd} differs from the others\n`;

/** The nodes whose copies have data. @throws UserError unless all of them answer, and are complete */
async function findHolders({ machine }: Context): Promise<readonly Ip[]> {
  const { settings } = await localStore(machine.local).recall();
  if (settings === null) {
    throw new UserError('this server is not a member of a cluster', {
      hint: 'run "krillmanager init" first',
    });
  }
  const answers = await statusOfAll(settings.nodes, machine.agents);
  const complete = settings.nodes.filter((ip) => answers.get(ip)?.brick?.complete);
  const wanted = Math.max(1, ...[...answers.values()].map(({ copyCount = 3 }) => copyCount));
  if (complete.length === wanted) return complete.filter((ip) => ip !== settings.storage.arbiter);
  throw new UserError(
    `only ${complete.length} of ${wanted} copies of the volume are complete and answer`,
    {
      hint: 'nothing was compared; see "krillmanager status"',
    },
  );
}
