/**
 * Carries out a repair on the survivors: the GlusterFS bricks that run while another one is absent.
 * - An area is a top directory of the volume. It is copied from one survivor, the source, to the others, its sinks.
 * - A mark is a `trusted.afr` attribute of a file or directory. With it, one brick blames another for a missed change.
 * - In a difference, `wanted` is the source's entry and `found` the sink's. A GFID is GlusterFS's id of an entry.
 *
 * Invariant: a source blames its sinks before any sink is changed, and until they are found equal. So after an
 * interruption, the next repair and GlusterFS's own heal take the same source. Each repaired entry stays marked
 * against the absent bricks, unless their heal could then cost them an intact file.
 */
import { dirname } from 'node:path';
import type { Ip } from '@krillmanager/core';
import type { Entry } from '../brick/brick-tree.ts';
import type { MarkChange } from '../brick/change-marks.ts';
import type { Generation } from '../brick/generation.ts';
import { hasContentCheck, isKey } from '../brick/name-kinds.ts';
import type { RepairRecord } from '../brick/repair-record.ts';
import type { Replacement } from '../brick/rewrite/replace-entries.ts';
import { type AreaRepair, marksAmong } from './plan-repair.ts';
import type { StaleMarks } from './stale-marks.ts';
import type { Bricks, Difference, Survivor } from './survivor.ts';

/** An order to one brick: to set and clear marks, or to replace entries by those of `source`. */
export type BrickChange =
  | {
      readonly marks: readonly MarkChange[];
      readonly record?: RepairRecord;
      readonly generation?: Generation;
    }
  | {
      readonly replacements: readonly Replacement[];
      readonly source: Ip;
      readonly isForArbiter: boolean;
    };

export type ChangeBrick = (node: Ip, change: BrickChange) => Promise<void>;

/** Builds the order to set and clear marks on these paths of a brick. Paths that the brick lacks are skipped. */
function markChanges(
  { entries }: Survivor,
  paths: Iterable<string>,
  idsToBlame: (path: string, entry: Entry) => MarkChange['set'],
  marksToClear: (path: string) => MarkChange['clear'] = () => ({}),
): BrickChange {
  const marks = [...paths].flatMap((path) => {
    const entry = entries.get(path);
    if (entry === undefined) return [];
    const { gfid, isDirectory } = entry;
    const set = idsToBlame(path, entry);
    return [{ entry: { path, gfid, isDirectory }, set, clear: marksToClear(path) }];
  });
  return { marks };
}

/** The ids of the absent bricks to blame for an entry. At their return, GlusterFS overwrites it there unchecked. */
const absentBricksToMark =
  ({ absent, survivors }: Bricks) =>
  (path: string, { gfid, isDirectory }: Entry): readonly string[] => {
    // A full heal would delete a key that only the absent brick still has.
    if (isKey(path)) return [];
    if (isDirectory || !hasContentCheck(path)) return [...absent.values()];
    // A JSON file may be damaged here, so only a brick that is already blamed for it is blamed again. An
    // unblamed brick has the whole file, or lacks it and gets it by the heal of the directory.
    const replicas = survivors.flatMap(({ entries }) => entries.get(path) ?? []);
    return [...absent.values()].filter((id) =>
      replicas.some((replica) => replica.gfid === gfid && id in replica.marks),
    );
  };

const replacementOf = ({ path, found, wanted }: Omit<Difference, 'sink'>): Replacement => ({
  path,
  found: found?.gfid ?? null,
  wanted: wanted
    ? { gfid: wanted.gfid, isDirectory: wanted.isDirectory, rights: wanted.rights }
    : null,
});

/** The paths to mark: a file that differs in place, or else the parent and the whole tree that is copied. */
function pathsToHeal({ entries }: Survivor, differences: readonly Difference[]): readonly string[] {
  // Where the GFIDs differ, the entry is replaced or removed with all below it.
  const treeTops = new Set(
    differences.filter(({ wanted, found }) => wanted?.gfid !== found?.gfid).map(({ path }) => path),
  );
  const isCopied = (path: string): boolean =>
    path !== '.' && (treeTops.has(path) || isCopied(dirname(path)));
  const changedPaths = differences.map(({ path }) => (treeTops.has(path) ? dirname(path) : path));
  return [...changedPaths, ...[...entries.keys()].filter(isCopied)];
}

/** Repairs one area. If the source has lost entries (`restorations`), this call only copies them back to it. */
export async function repairArea(
  bricks: Bricks,
  { source, restorations, differences, overruledPaths }: AreaRepair,
  change: ChangeBrick,
): Promise<void> {
  // A restoration copies in reverse, from a sink to the source. So the two entries swap their roles.
  for (const [holder, lostEntries] of Map.groupBy(restorations, ({ sink }) => sink)) {
    const replacements = lostEntries.map(({ path, wanted: onSource, found: onHolder }) =>
      replacementOf({ path, wanted: onHolder, found: onSource }),
    );
    await change(source.node, { replacements, source: holder.node, isForArbiter: false });
  }
  // The source blames no other brick until a new listing shows that it is complete.
  if (restorations.length > 0) return;
  const sinks = bricks.survivors.filter((brick) => brick !== source);
  const bySink = Map.groupBy(differences, ({ sink }) => sink);
  // Step 1: the source blames each sink, and the absent bricks, for all that will change.
  for (const sink of sinks) {
    const paths = new Set([...pathsToHeal(source, bySink.get(sink) ?? []), ...overruledPaths]);
    const idsToBlame = (path: string, entry: Entry) => [
      sink.id,
      ...absentBricksToMark(bricks)(path, entry),
    ];
    if (paths.size > 0) await change(source.node, markChanges(source, paths, idsToBlame));
  }
  // Step 2: `overruledPaths` are those for which a sink blames the source. Each survivor clears its marks against
  // the source there, and blames the absent bricks.
  for (const brick of overruledPaths.length > 0 ? bricks.survivors : []) {
    const marksAgainstSource = (path: string) => marksAmong([source], brick, path);
    const absentIdsAt = absentBricksToMark(bricks);
    await change(brick.node, markChanges(brick, overruledPaths, absentIdsAt, marksAgainstSource));
  }
  // Step 3: each sink replaces its entries by the source's. An arbiter stores only their names and attributes.
  for (const [{ node, isArbiter }, sinkDifferences] of bySink) {
    const replacements = sinkDifferences.map(replacementOf);
    await change(node, { replacements, source: source.node, isForArbiter: isArbiter });
  }
}

/**
 * The last step, once the survivors are found equal. All of them blame the absent bricks for these paths. Only then
 * do they clear their marks against each other, so that each can be a source again.
 * @param bricks as listed before they were found equal, so that the mark of a later write stays
 */
export async function clearOutdatedMarks(
  bricks: Bricks,
  paths: readonly string[],
  change: ChangeBrick,
): Promise<void> {
  const { survivors } = bricks;
  for (const brick of survivors)
    await change(brick.node, markChanges(brick, paths, absentBricksToMark(bricks)));
  for (const brick of survivors) {
    const marksToClear = (path: string) => marksAmong(survivors, brick, path);
    await change(
      brick.node,
      markChanges(brick, paths, () => [], marksToClear),
    );
  }
}

/** For a brick that has returned (`holder`): clears its marks against one that was repaired in its absence. */
export async function clearStaleMarks(
  staleMarks: readonly StaleMarks[],
  change: ChangeBrick,
): Promise<void> {
  for (const { holder, against, paths } of staleMarks) {
    const marksToClear = (path: string) => ({
      [against.id]: holder.entries.get(path)?.marks[against.id] ?? '',
    });
    await change(
      holder.node,
      markChanges(holder, paths, () => [], marksToClear),
    );
  }
}
