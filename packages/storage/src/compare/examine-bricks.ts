import type { Agents, Clock, ClusterSettings, Difference, Ip, Listing } from '@krillmanager/core';
import { findDifferences } from '@krillmanager/core';
import { findHolders } from './agreed-files.ts';
import type { clusterBricks } from './brick-routes.ts';
import { findGfidMismatches, resolveSplitBrain } from './resolve-split-brain.ts';

/** A change reaches all bricks within this time. */
const settlesMs = 2000;

type Listings = ReadonlyMap<Ip, Listing>;

/** One brick has to give up its version of a file. */
export interface Repair {
  readonly node: Ip;
  readonly path: string;
  /** The version that stays, from a listing. */
  readonly right: string;
  /** The file is in split-brain. */
  readonly isSplit: boolean;
}

export interface BrickPorts {
  readonly agents: Agents;
  readonly clock: Clock;
  readonly bricks: ReturnType<typeof clusterBricks>;
}

interface Examined {
  readonly files: number;
  readonly found: readonly Difference[];
  readonly repairs: readonly Repair[];
}

/** Reads each brick from its own disk, and finds the files that differ, with their repairs. */
export async function examineBricks(
  { agents, bricks, clock }: BrickPorts,
  settings: ClusterSettings,
  say: (line: string) => void,
): Promise<Examined> {
  const { holders, aheadOf } = await findHolders(agents, settings);
  const nodes = [...aheadOf.keys()];
  const list = async (): Promise<Listings> =>
    new Map(await Promise.all(nodes.map(async (ip) => [ip, await bricks.list(ip)] as const)));
  const withData = (all: Listings): Listings =>
    new Map([...all].filter(([ip]) => holders.includes(ip)));
  say(`Reading the bricks on ${nodes.join(', ')} …`);
  const first = await list();
  const files = Math.max(...[...first.values()].map(({ size }) => size));
  const differences = (later: Listings) => findDifferences(withData(first), withData(later));
  if (differences(first).length + findGfidMismatches(first, first).length === 0) {
    return { files, found: [], repairs: [] };
  }
  await clock.sleep(settlesMs);
  const second = await list();

  // Two reverted bricks agree with each other, and must not outvote the one that heals them.
  const isNewest = (ip: Ip): boolean => (aheadOf.get(ip)?.length ?? 0) > nodes.length / 2;
  const split = new Set(await bricks.refused(findGfidMismatches(first, second)));
  const found = differences(second).filter(({ path }) => !split.has(path));
  const repairs = found.flatMap(({ path, odd, right }): Repair[] =>
    odd === null || right === null || isNewest(odd)
      ? []
      : [{ node: odd, path, right, isSplit: false }],
  );
  for (const path of split) {
    const losers = resolveSplitBrain(path, second, { aheadOf, arbiter: settings.storage.arbiter });
    found.push({ path, odd: losers[0]?.node ?? null, right: losers[0]?.right ?? null });
    repairs.push(...losers.map((each) => ({ ...each, isSplit: true })));
  }
  return { files, found, repairs };
}
