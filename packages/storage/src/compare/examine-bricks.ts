import type { Agents, Clock, ClusterSettings, Difference, Ip, Listing } from '@krillmanager/core';
import { findDifferences, statusOfAll } from '@krillmanager/core';
import type { ListingScope } from '../brick/brick-files.ts';
import { findHolders, isHealStuck, whyUnsettled } from './find-holders.ts';
import { findGfidMismatches, resolveSplitBrain } from './resolve-split-brain.ts';

/** A change reaches all bricks within this time. */
const settlesMs = 2000;

/** The second look reads only the files that differ, if their names fit into a request. */
export const maxNamed = 50;

type Listings = ReadonlyMap<Ip, Listing>;

/** One brick has to give up its version of a file. */
export interface Repair {
  readonly node: Ip;
  readonly path: string;
  /** The version that stays, from a listing. */
  readonly right: string;
  /** A brick that has it. */
  readonly source: Ip;
  /** The version that goes; undefined if the brick lacks the file. */
  readonly wrong: string | undefined;
  /** The file is in split-brain. */
  readonly isSplit: boolean;
}

export interface BrickPorts {
  readonly agents: Agents;
  readonly clock: Clock;
  readonly bricks: {
    readonly list: (node: Ip, scope: ListingScope) => Promise<Listing>;
    /** Those of these files that the volume refuses to open. */
    readonly refused: (paths: readonly string[]) => Promise<readonly string[]>;
  };
}

interface Examined {
  readonly files: number;
  /** With the postponed ones. */
  readonly all: readonly Difference[];
  readonly found: readonly Difference[];
  readonly repairs: readonly Repair[];
  /** Why further differences are left out; null if none is. */
  readonly postponed: string | null;
  /** An operator may repair a brick that is behind, once its heal stands still. */
  readonly mayBeBehind: boolean;
}

/**
 * Reads each brick from its own disk, and finds the files that differ, with their repairs.
 * `ListingScope` explains the share.
 */
export async function examineBricks(
  { agents, bricks, clock }: BrickPorts,
  settings: ClusterSettings,
  say: (line: string) => void,
  { share, isAutomatic }: { readonly share: number | undefined; readonly isAutomatic: boolean },
): Promise<Examined> {
  const { holders, aheadOf, isMixed, answers } = await findHolders(agents, settings);
  const mayBeBehind = !isAutomatic && isHealStuck(answers);
  const nodes = [...aheadOf.keys()];
  const list = async (scope: ListingScope): Promise<Listings> =>
    new Map(
      await Promise.all(
        nodes.map(async (ip) => [ip, await bricks.list(ip, isMixed ? {} : scope)] as const),
      ),
    );
  const withData = (all: Listings): Listings =>
    new Map([...all].filter(([ip]) => holders.includes(ip)));
  say(`Reading the bricks on ${nodes.join(', ')} …`);
  const scope = share === undefined ? {} : { share };
  const first = await list(scope);
  const files = Math.max(...[...first.values()].map(({ size }) => size));
  const differences = (later: Listings) => findDifferences(withData(first), withData(later));
  const only = [
    ...new Set([
      ...differences(first).map(({ path }) => path),
      ...findGfidMismatches(first, first),
    ]),
  ];
  if (only.length === 0)
    return { files, all: [], found: [], repairs: [], postponed: null, mayBeBehind };
  await clock.sleep(settlesMs);
  const second = await list(only.length > maxNamed ? scope : { only });

  // Two reverted bricks agree with each other, and must not outvote the one that heals them.
  const isNewest = (ip: Ip): boolean => (aheadOf.get(ip)?.length ?? 0) > nodes.length / 2;
  const split = new Set(await bricks.refused(findGfidMismatches(first, second)));
  const found = differences(second).filter(({ path }) => !split.has(path));
  const repairOf = ({ node, path, right }: Pick<Repair, 'node' | 'path' | 'right'>): Repair => ({
    node,
    path,
    right,
    source: holders.find((ip) => second.get(ip)?.get(path) === right) ?? node,
    wrong: second.get(node)?.get(path),
    isSplit: split.has(path),
  });
  const repairs = found.flatMap(({ path, odd, right }): Repair[] =>
    odd === null || right === null || isNewest(odd) ? [] : [repairOf({ node: odd, path, right })],
  );
  for (const path of split) {
    const losers = resolveSplitBrain(path, second, { aheadOf, arbiter: settings.storage.arbiter });
    found.push({ path, odd: losers[0]?.node ?? null, right: losers[0]?.right ?? null });
    repairs.push(...losers.map(repairOf));
  }
  // A brick may have fallen behind during the listings, or been healed.
  const moments = [answers, await statusOfAll(settings.nodes, agents)];
  const obstaclesOf = (path: string, odd: Ip | null): readonly string[] =>
    (odd === null ? nodes : [odd]).flatMap((ip) =>
      moments
        .flatMap((moment) => whyUnsettled(ip, moment, mayBeBehind || split.has(path)) ?? [])
        .map((why) => `the brick on ${ip} ${why}`),
    );
  return {
    files,
    mayBeBehind,
    all: found,
    found: found.filter(({ path, odd }) => obstaclesOf(path, odd).length === 0),
    repairs: repairs.filter(({ path, node }) => obstaclesOf(path, node).length === 0),
    postponed: found.flatMap(({ path, odd }) => obstaclesOf(path, odd))[0] ?? null,
  };
}
