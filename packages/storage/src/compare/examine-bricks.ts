import type { Agents, Clock, ClusterSettings, Ip, Listing } from '@krillmanager/core';
import { statusOfAll } from '@krillmanager/core';
import { settleMs } from '../brick/find-differences.ts';
import type { ListingScope } from '../brick/list-brick.ts';
import { chooseRepairs, type Repair, withData } from './choose-repairs.ts';
import { countVotes, type Difference, type Listings } from './count-votes.ts';
import { findHolders, isHealStuck, whyUnsettled } from './find-holders.ts';
import { findGfidMismatches } from './resolve-split-brain.ts';

/** The second check reads only the files that differ, if their names fit into a request. */
export const maxPathsPerRequest = 50;

export interface BrickPorts {
  readonly agents: Agents;
  readonly clock: Clock;
  readonly bricks: {
    readonly list: (node: Ip, scope: ListingScope) => Promise<Listing>;
    /** Those of these files that fail their content check there. */
    readonly findDamaged: (node: Ip, paths: readonly string[]) => Promise<readonly string[]>;
    /** Those of these files that the volume refuses to open. */
    readonly refused: (paths: readonly string[]) => Promise<readonly string[]>;
  };
}

interface Examination {
  readonly files: number;
  /** Includes the postponed differences. */
  readonly allDifferences: readonly Difference[];
  readonly dueDifferences: readonly Difference[];
  readonly repairs: readonly Repair[];
  /** Why further differences are left out; null if none is. */
  readonly postponed: string | null;
  /** An operator may repair a brick that is behind, once its heal has stalled. */
  readonly mayBeBehind: boolean;
}

/**
 * Lists each brick from its own disk, twice if files differ, and finds the lasting differences with their repairs.
 * @param share limits Krill's old commands to one day's share; undefined reads all files
 */
export async function examineBricks(
  { agents, bricks, clock }: BrickPorts,
  settings: ClusterSettings,
  log: (line: string) => void,
  { share, isAutomatic }: { readonly share: number | undefined; readonly isAutomatic: boolean },
): Promise<Examination> {
  const { holders, aheadOf, answers } = await findHolders(agents, settings);
  const mayBeBehind = !isAutomatic && isHealStuck(answers);
  const nodes = [...aheadOf.keys()];
  const list = async (scope: ListingScope): Promise<Listings> =>
    new Map(
      await Promise.all(nodes.map(async (ip) => [ip, await bricks.list(ip, scope)] as const)),
    );
  const { arbiter } = settings.storage;
  log(`Reading the bricks on ${nodes.join(', ')} …`);
  const scope = share === undefined ? {} : { share };
  const firstListings = await list(scope);
  const files = Math.max(...[...firstListings.values()].map(({ size }) => size));
  const firstContents = withData(firstListings, arbiter);
  const suspectPaths = [
    ...new Set([
      ...countVotes(firstContents, firstContents).map(({ path }) => path),
      ...findGfidMismatches(firstListings, firstListings),
    ]),
  ];
  if (suspectPaths.length === 0)
    return {
      files,
      allDifferences: [],
      dueDifferences: [],
      repairs: [],
      postponed: null,
      mayBeBehind,
    };
  await clock.sleep(settleMs);
  const secondListings = await list(
    suspectPaths.length > maxPathsPerRequest ? scope : { only: suspectPaths },
  );
  const splitBrains = new Set(
    await bricks.refused(findGfidMismatches(firstListings, secondListings)),
  );
  const damagedPaths = new Map<Ip, ReadonlySet<string>>();
  for (const ip of holders)
    damagedPaths.set(ip, new Set(await bricks.findDamaged(ip, suspectPaths)));
  const { differences, repairs } = chooseRepairs({
    ...{ earlier: firstListings, listings: secondListings },
    ...{ aheadOf, arbiter, splitBrains, damagedPaths },
  });
  // A brick may have fallen behind during the listings, or been healed.
  const statusSamples = [answers, await statusOfAll(settings.nodes, agents)];
  const findObstacles = (path: string, odd: Ip | null): readonly string[] =>
    (odd === null ? nodes : [odd]).flatMap((ip) =>
      statusSamples
        .flatMap((sample) => whyUnsettled(ip, sample, mayBeBehind || splitBrains.has(path)) ?? [])
        .map((why) => `the brick on ${ip} ${why}`),
    );
  return {
    files,
    mayBeBehind,
    allDifferences: differences,
    dueDifferences: differences.filter(({ path, odd }) => findObstacles(path, odd).length === 0),
    repairs: repairs.filter(({ path, node }) => findObstacles(path, node).length === 0),
    postponed: differences.flatMap(({ path, odd }) => findObstacles(path, odd))[0] ?? null,
  };
}
