/**
 * Carries out a repair plan on the running bricks. plan-repair.ts defines source, sink, mark and blame.
 *
 * Invariant: a source blames its sinks before any of them is changed, and until they are found equal. So
 * after an interruption, the next repair and GlusterFS's own heal take the same source. Each entry that a
 * repair concerns stays marked for the absent bricks, unless that could cost them an intact file.
 */
import { dirname } from 'node:path';
import type { Ip } from '@krillmanager/core';
import type { Entry } from '../brick/brick-tree.ts';
import type { MarkChange } from '../brick/change-marks.ts';
import type { Generation } from '../brick/generation.ts';
import { hasContentCheck, isKey } from '../brick/name-kinds.ts';
import type { RepairRecord } from '../brick/repair-record.ts';
import type { Replacement } from '../brick/rewrite/replace-entries.ts';
import type { Bricks, Difference, Survivor } from './find-differences.ts';
import { type AreaRepair, marksAmong } from './plan-repair.ts';
import type { StaleMarks } from './stale-marks.ts';

/** What one brick is asked to do. */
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

function markChanges(
  { entries }: Survivor,
  paths: Iterable<string>,
  setAt: (path: string, entry: Entry) => MarkChange['set'],
  clearAt: (path: string) => MarkChange['clear'] = () => ({}),
): BrickChange {
  const marks = [...paths].flatMap((path) => {
    const entry = entries.get(path);
    if (entry === undefined) return [];
    const { gfid, isDirectory } = entry;
    return [{ entry: { path, gfid, isDirectory }, set: setAt(path, entry), clear: clearAt(path) }];
  });
  return { marks };
}

/** The absent bricks that an entry is marked against. GlusterFS's heal checks no content. */
const absentBricksToMark =
  ({ absent, survivors }: Bricks) =>
  (path: string, { gfid, isDirectory }: Entry): readonly string[] => {
    // A full heal would delete a key that only the absent brick still has.
    if (isKey(path)) return [];
    if (isDirectory || !hasContentCheck(path)) return [...absent.values()];
    // A brick that has this file unmarked has its whole content. If a brick lacks the file, the heal of
    // the directory brings it.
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

/** The parents of the differences, and all that the source has at and below them. */
function pathsToHeal({ entries }: Survivor, differences: readonly Difference[]): readonly string[] {
  const topPaths = new Set(
    differences.filter(({ wanted, found }) => wanted?.gfid !== found?.gfid).map(({ path }) => path),
  );
  const isCopied = (path: string): boolean =>
    path !== '.' && (topPaths.has(path) || isCopied(dirname(path)));
  const changedPaths = differences.map(({ path }) => (topPaths.has(path) ? dirname(path) : path));
  return [...changedPaths, ...[...entries.keys()].filter(isCopied)];
}

/**
 * A source that has lost something only gets that back. It marks no other brick until a survey shows
 * that it is complete.
 */
export async function repairArea(
  bricks: Bricks,
  { source, restorations, differences, overruledPaths }: AreaRepair,
  change: ChangeBrick,
): Promise<void> {
  for (const [holder, sinkDifferences] of Map.groupBy(restorations, ({ sink }) => sink)) {
    const replacements = sinkDifferences.map(({ path, wanted, found }) =>
      replacementOf({ path, wanted: found, found: wanted }),
    );
    await change(source.node, { replacements, source: holder.node, isForArbiter: false });
  }
  if (restorations.length > 0) return;
  const sinks = bricks.survivors.filter((brick) => brick !== source);
  const bySink = Map.groupBy(differences, ({ sink }) => sink);
  for (const sink of sinks) {
    const paths = new Set([...pathsToHeal(source, bySink.get(sink) ?? []), ...overruledPaths]);
    const setAt = (path: string, entry: Entry) => [
      sink.id,
      ...absentBricksToMark(bricks)(path, entry),
    ];
    if (paths.size > 0) await change(source.node, markChanges(source, paths, setAt));
  }
  for (const sink of overruledPaths.length > 0 ? bricks.survivors : []) {
    const blameAt = (path: string) => marksAmong([source], sink, path);
    await change(sink.node, markChanges(sink, overruledPaths, absentBricksToMark(bricks), blameAt));
  }
  for (const [{ node, isArbiter }, sinkDifferences] of bySink) {
    const replacements = sinkDifferences.map(replacementOf);
    await change(node, { replacements, source: source.node, isForArbiter: isArbiter });
  }
}

/**
 * Clears the marks between bricks that are equal, so that each of them can be a source again.
 * @param bricks as they were before they were found equal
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
    const clearAt = (path: string) => marksAmong(survivors, brick, path);
    await change(
      brick.node,
      markChanges(brick, paths, () => [], clearAt),
    );
  }
}

export async function clearStaleMarks(
  staleMarks: readonly StaleMarks[],
  change: ChangeBrick,
): Promise<void> {
  for (const { holder, against, paths } of staleMarks) {
    const clearAt = (path: string) => ({
      [against.id]: holder.entries.get(path)?.marks[against.id] ?? '',
    });
    await change(
      holder.node,
      markChanges(holder, paths, () => [], clearAt),
    );
  }
}
