/**
 * An orphan is a directory that only one brick has, while its parent has no mark (a `trusted.afr` attribute) that
 * others lack a change. The brick has lost its deletion, and GlusterFS never finishes the heal below it.
 *
 * An accepted mkdir is on a majority of the bricks. But a new brick has not got it yet, and one disk may have
 * lost it. So a directory is an orphan only if two complete bricks lack it, or one if its writer deletes it routinely.
 */
import { dirname } from 'node:path';
import { type Clock, type Ip, onVolume, ownAddress } from '@krillmanager/core';
import type { JobContext } from '@krillmanager/tasks';
import type { BrickTree, Entries } from '../brick/brick-tree.ts';
import { settleMs } from '../brick/find-differences.ts';
import { isExpendable, isKey } from '../brick/name-kinds.ts';
import type { SurvivorPorts } from './running-bricks.ts';

export type OrphanContext = JobContext<{
  readonly addresses: () => readonly Ip[];
  readonly bricks: { readonly refused: (paths: readonly string[]) => Promise<unknown> };
  readonly clock: Clock;
  readonly survivors: SurvivorPorts;
}>;

/** @returns the directories that some other brick lacks, although it has their parent */
export function findMissing(
  ownEntries: Entries,
  others: readonly Pick<BrickTree, 'entries' | 'isComplete'>[],
) {
  return [...ownEntries].flatMap(([path, { gfid }]) => {
    const parent = ownEntries.get(dirname(path));
    const bricksWithout = others.filter(
      ({ entries }) => !entries.has(path) && entries.get(dirname(path))?.gfid === parent?.gfid,
    );
    const witnessCount = bricksWithout.filter(({ isComplete }) => isComplete).length;
    const hasKeys = isKey(path) || onVolume.krillKeys.startsWith(`${path}/`);
    const isDeleted = witnessCount >= (isExpendable(path) ? 1 : 2) && !hasKeys;
    const isMarked = Object.keys(parent?.marks ?? {}).some((key) => key !== 'dirty');
    const isOrphan = bricksWithout.length === others.length && isDeleted && !isMarked;
    return bricksWithout.length === 0 ? [] : [{ path, gfid, isOrphan, isMarked }];
  });
}

const maxLookups = 200;

/**
 * Removes the orphans of this server's brick, if all of three or more bricks run.
 * @returns the paths of the orphans
 */
export async function removeOrphans({ machine }: OrphanContext): Promise<readonly string[]> {
  const { survivors, clock } = machine;
  const { running, absent } = await survivors.find();
  const self = ownAddress([...running.keys()], machine.addresses());
  if (self === null || absent.size > 0 || running.size < 3) return [];
  const survey = async () => {
    const nodes = [self, ...running.keys().filter((node) => node !== self)];
    const trees = await Promise.all(nodes.map((node) => survivors.list(node, true)));
    return findMissing(trees[0]?.entries ?? new Map(), trees.slice(1));
  };
  const firstSurvey = new Set((await survey()).map((each) => JSON.stringify(each)));
  if (firstSurvey.size === 0) return [];
  await clock.sleep(settleMs);
  const missingDirectories = (await survey()).filter((each) =>
    firstSurvey.has(JSON.stringify(each)),
  );
  // These may belong on all bricks. No heal visits them, but a lookup gives them to the rest.
  const unhealedDirectories = missingDirectories.filter(
    ({ isOrphan, isMarked }) => !isOrphan && !isMarked,
  );
  await machine.bricks.refused(unhealedDirectories.slice(0, maxLookups).map(({ path }) => path));
  const replacements = missingDirectories
    .filter(({ isOrphan }) => isOrphan)
    .map(({ path, gfid }) => ({ path, found: gfid, wanted: null }));
  if (replacements.length > 0)
    await survivors.change(self, { replacements, source: self, isForArbiter: false });
  return replacements.map(({ path }) => path);
}
