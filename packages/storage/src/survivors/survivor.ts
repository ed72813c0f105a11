// Compares the running bricks while one is absent. A source is the brick that a repair copies from, and
// a sink one that it copies to. A brick blames another if it has a mark (a `trusted.afr` attribute)
// that the other has missed a change. A GFID is GlusterFS's id of a file or directory.
import { dirname } from 'node:path';
import { hourMs, type Ip, minuteMs } from '@krillmanager/core';
import { type BrickTree, type Entry, indexedDirectories } from '../brick/brick-tree.ts';
import { findDifferences } from '../brick/find-differences.ts';
import { hasContentCheck, isDerived } from '../brick/name-kinds.ts';

/** A brick that runs while another one is absent. */
export type Survivor = ReturnType<typeof survivorOf>;

interface Identity {
  readonly node: Ip;
  /** Its name in the marks of the others. */
  readonly id: string;
  readonly isArbiter: boolean;
}

export function survivorOf(tree: BrickTree, identity: Identity) {
  // Only a difference needs these, and most surveys find none.
  let pathsByGfid: Map<string | undefined, string[]> | undefined;
  let parents: Set<string> | undefined;
  const { entries } = tree;
  return {
    ...tree,
    /** Those of its `disputedFiles` that fail their content check. `surveyBricks` fills this in. */
    damagedPaths: new Set() as ReadonlySet<string>,
    ...identity,
    powerCut: lastPowerCut(tree),
    pathsOf: (gfid: string): readonly string[] => {
      pathsByGfid ??= Map.groupBy(entries.keys(), (path) => entries.get(path)?.gfid);
      return pathsByGfid.get(gfid) ?? [];
    },
    hasChildren: (directory: string): boolean => {
      parents ??= new Set([...entries.keys()].map(dirname));
      return parents.has(directory);
    },
  };
}

export interface Bricks {
  readonly survivors: readonly Survivor[];
  /** By their nodes, the ids of the absent bricks. */
  readonly absent: ReadonlyMap<Ip, string>;
}

export const isBlamedFor = (
  survivors: readonly Survivor[],
  { id }: Survivor,
  path: string,
): boolean => survivors.some(({ entries }) => entries.get(path)?.marks[id] !== undefined);

/** As `isBlamedFor`, but ignores derived names: files that their writer makes again, such as tasks. */
export const lacksChangeAt = (
  survivors: readonly Survivor[],
  brick: Survivor,
  path: string,
): boolean =>
  survivors.some(({ entries, changedPaths }) => {
    const { gfid, isDirectory, marks = {} } = entries.get(path) ?? {};
    const mark = marks[brick.id];
    if (mark === undefined) return false;
    // Two bricks would blame each other for the content of one file, which no heal resolves.
    if (!isDirectory) return !isDerived(path) || gfid === brick.entries.get(path)?.gfid;
    if (isDerived(path)) return false;
    if (!indexedDirectories.includes(path) || !onlyNamesPending.test(mark)) return true;
    // GlusterFS's index lists the missed names of this directory. An empty list proves nothing.
    const missedPaths = [...changedPaths].filter((each) => dirname(each) === path);
    return missedPaths.length === 0 || !missedPaths.every(isDerived);
  });

/** A mark has three counters of 8 hex digits: data, metadata and names. Here the first two are zero. */
const onlyNamesPending = /^0{16}/;

/** The files of this brick that have a content check, and of which another brick has another version. */
export const disputedFiles = (
  brick: Survivor,
  dataBricks: readonly Survivor[],
): readonly string[] =>
  [...brick.entries].flatMap(([path, ownEntry]) => {
    const isDisputedBy = (other: Survivor): boolean => {
      const otherEntry = other.entries.get(path);
      if (otherEntry === undefined || otherEntry.isDirectory) return false;
      return (
        otherEntry.gfid !== ownEntry.gfid ||
        differsInContent(brick, { path, sink: other, wanted: ownEntry, found: otherEntry }) ||
        differsInContent(other, { path, sink: brick, wanted: otherEntry, found: ownEntry })
      );
    };
    const isDisputed = dataBricks.some((other) => other !== brick && isDisputedBy(other));
    return isDisputed && !ownEntry.isDirectory && hasContentCheck(path) ? path : [];
  });

/** A path where the sink's entry (`found`) differs from the source's (`wanted`). Of a tree, only the top is listed. */
export interface Difference {
  readonly path: string;
  readonly sink: Survivor;
  readonly wanted: Entry | undefined;
  readonly found: Entry | undefined;
}

const versionOf = (entry: Entry | undefined): string =>
  [entry?.gfid, entry?.rights, entry?.size, entry?.hash].join();

/** @param earlierOf the same brick in the earlier survey */
export function compareWithSource(
  source: Survivor,
  sink: Survivor,
  paths: readonly string[],
  earlierOf: (brick: Survivor) => Survivor,
): readonly (Difference & { readonly isLasting: boolean })[] {
  const isShared = (path: string): boolean =>
    source.entries.has(path) && source.entries.get(path)?.gfid === sink.entries.get(path)?.gfid;
  const isBelowShared = (path: string): boolean =>
    path === '.' || (isShared(dirname(path)) && isBelowShared(dirname(path)));
  const differ = ([wanted, found]: readonly (Entry | undefined)[], path: string): boolean =>
    (wanted?.gfid !== found?.gfid ||
      wanted?.rights !== found?.rights ||
      differsInContent(source, { path, sink, wanted, found })) &&
    path !== '.' &&
    isBelowShared(path);
  const bricks = [source, sink].map((each) => ({
    earlier: earlierOf(each).entries,
    later: each.entries,
  }));
  return findDifferences(bricks, paths, { differ, versionOf }).map(
    ({ path, entries: [wanted, found], isLasting }) => ({ path, sink, wanted, found, isLasting }),
  );
}

export function differsInContent(source: Survivor, { sink, wanted, found }: Difference): boolean {
  if (wanted === undefined || wanted.gfid !== found?.gfid || wanted.isDirectory) return false;
  // An arbiter has no content. Only its mark shows that the source's is outdated.
  if (sink.isArbiter) return source.id in found.marks;
  if (wanted.size !== found.size) return true;
  // A heal sets the size first, so one that broke off leaves only the mark as a trace.
  if (wanted.hash === undefined || found.hash === undefined) return sink.id in wanted.marks;
  return wanted.hash !== found.hash;
}

/** Linux writes its cache to the disk within about half a minute. */
const unsyncedMs = 2 * minuteMs;

/** What the last power cut of a brick's server can explain. A clean reboot looks the same. */
function lastPowerCut({ entries, bootMs, uptimeMs }: BrickTree) {
  let lastWriteMs = Number.NEGATIVE_INFINITY;
  for (const { modifiedMs } of entries.values())
    if (modifiedMs < bootMs) lastWriteMs = Math.max(lastWriteMs, modifiedMs);
  const hasHappened = Number.isFinite(lastWriteMs);
  return {
    /** A lost removal leaves no time behind, so a recent boot is the only evidence of one. */
    isRecent: hasHappened && uptimeMs < hourMs,
    mayHaveHit: ({ modifiedMs }: Entry): boolean =>
      hasHappened && modifiedMs > lastWriteMs - unsyncedMs && modifiedMs < bootMs,
  };
}
