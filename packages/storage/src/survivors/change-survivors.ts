/**
 * Carries out a plan on the running bricks.
 *
 * Invariant: a source blames its sinks before any of them is changed, and until they are found equal.
 * So after an interruption, the next repair and GlusterFS's own heal take the same source. Each entry
 * that a repair concerns stays marked for the absent bricks.
 */
import { dirname } from 'node:path';
import type { Ip } from '@krillmanager/core';
import type { MarkChange } from '../brick/change-marks.ts';
import type { Replacement } from '../brick/replace-entries.ts';
import type { Difference, Survivor } from './find-differences.ts';
import { type AreaRepair, marksAmong } from './plan-repair.ts';

/** What one brick is asked to do. */
export type BrickChange =
  | { readonly marks: readonly MarkChange[] }
  | {
      readonly replacements: readonly Replacement[];
      readonly source: Ip;
      readonly isForArbiter: boolean;
    };

export interface Bricks {
  readonly survivors: readonly Survivor[];
  readonly absentIds: readonly string[];
}

type ChangeBrick = (node: Ip, change: BrickChange) => Promise<void>;

function markChanges(
  { entries }: Survivor,
  paths: Iterable<string>,
  set: readonly string[],
  clearAt: (path: string) => MarkChange['clear'] = () => ({}),
): BrickChange {
  const marks = [...paths].flatMap((path) => {
    const { gfid, isDirectory = false } = entries.get(path) ?? {};
    return gfid === undefined
      ? []
      : [{ entry: { path, gfid, isDirectory }, set, clear: clearAt(path) }];
  });
  return { marks };
}

/** The parents of the differences, and all that the source has at and below them. */
function pathsToHeal({ entries }: Survivor, differences: readonly Difference[]): readonly string[] {
  const tops = new Set(
    differences.filter(({ wanted, found }) => wanted?.gfid !== found?.gfid).map(({ path }) => path),
  );
  const isCopied = (path: string): boolean =>
    path !== '.' && (tops.has(path) || isCopied(dirname(path)));
  const changedPaths = differences.map(({ path }) => (tops.has(path) ? dirname(path) : path));
  return [...changedPaths, ...[...entries.keys()].filter(isCopied)];
}

export async function repairArea(
  { survivors, absentIds }: Bricks,
  { source, differences, overruledPaths }: AreaRepair,
  change: ChangeBrick,
): Promise<void> {
  const bySink = Map.groupBy(differences, ({ sink }) => sink);
  for (const sink of survivors.filter((brick) => brick !== source)) {
    const paths = new Set([...pathsToHeal(source, bySink.get(sink) ?? []), ...overruledPaths]);
    if (paths.size > 0)
      await change(source.node, markChanges(source, paths, [sink.id, ...absentIds]));
  }
  for (const sink of overruledPaths.length > 0 ? survivors : []) {
    const blameAt = (path: string) => marksAmong([source], sink, path);
    await change(sink.node, markChanges(sink, overruledPaths, absentIds, blameAt));
  }
  for (const [{ node, isArbiter }, own] of bySink) {
    const replacements = own.map(({ path, found, wanted }) => ({
      path,
      found: found?.gfid ?? null,
      wanted: wanted
        ? { gfid: wanted.gfid, isDirectory: wanted.isDirectory, rights: wanted.rights }
        : null,
    }));
    await change(node, { replacements, source: source.node, isForArbiter: isArbiter });
  }
}

/**
 * Clears the marks between bricks that are equal, so that each of them can be a source again.
 * @param survivors as they were before they were found equal
 */
export async function clearOutdatedMarks(
  { survivors, absentIds }: Bricks,
  paths: readonly string[],
  change: ChangeBrick,
): Promise<void> {
  for (const brick of survivors) await change(brick.node, markChanges(brick, paths, absentIds));
  for (const brick of survivors) {
    const clearAt = (path: string) => marksAmong(survivors, brick, path);
    await change(brick.node, markChanges(brick, paths, [], clearAt));
  }
}
