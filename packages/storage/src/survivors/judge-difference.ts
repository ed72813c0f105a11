/**
 * Decides one difference between a source that nobody blames and a sink (docs/adr/0043).
 *
 * The source is the brick that a repair copies from, and the sink the one that it copies to. The source
 * has missed no change, but its disk may have lost, emptied or damaged a file.
 * - `wanted` is the source's entry at the path, and `found` the sink's. A GFID is GlusterFS's id of an entry.
 * - A brick is blamed if another has a mark (a `trusted.afr` attribute) that it has missed a change.
 * - An entry is dirty if a write to it has not ended, and expendable if its writer deletes it routinely.
 *
 * Invariant: a damaged file never replaces an intact one, whatever the marks or the operator say. A
 * sink gives up a name only on evidence that a writer has deleted it, or that nobody was promised it. A
 * brick with content never gives up a key. Otherwise the source gets the name back, if the sink's
 * version is known to be current.
 */
import { dirname } from 'node:path';
import { awaitsFullHeal, type Entry } from '../brick/brick-tree.ts';
import { judgeContent } from '../brick/judge-content.ts';
import {
  hasContentCheck,
  isExpendable,
  isKey,
  namesOfSameCa,
  neighboursOf,
  snapshotFor,
} from '../brick/name-kinds.ts';
import { type Difference, differsInContent, isBlamedFor, type Survivor } from './survivor.ts';

/**
 * - `follow`: the sink takes the source's state.
 * - `restore`: the source takes the sink's entry.
 * - `corrupt`: one of two contents is wrong. Both stay, and the rest is repaired.
 * - `doubt`: nothing in this area is repaired.
 * - `damaged`: the same, because the source's file is damaged, and the sink's may be outdated.
 */
export type Ruling = 'follow' | 'restore' | 'corrupt' | 'doubt' | 'damaged';

export interface Comparison {
  readonly survivors: readonly Survivor[];
  readonly source: Survivor;
  /** The operator has named this source. */
  readonly isChosen: boolean;
  /** The bricks that have missed any change in this area. */
  readonly blamedBricks: readonly Survivor[];
}

export function judgeDifference(comparison: Comparison, difference: Difference): Ruling {
  const { source, isChosen, blamedBricks } = comparison;
  const { path, sink, wanted, found } = difference;
  if (found === undefined) return 'follow';
  const byContent = judgeByContent(comparison, difference, found);
  if (byContent !== null) return byContent;
  const isEmptied =
    wanted !== undefined &&
    !isExpendable(path) &&
    isEmpty(source, path, wanted) &&
    !isEmpty(sink, path, found);
  if (wanted === undefined || isEmptied) return judgeMissing(comparison, difference, found);
  if (differsInContent(source, difference)) {
    // A key or JSON file is synced before it gets its name. So two valid contents under one GFID mean corruption.
    const areBothIntact =
      hasContentCheck(path) && !source.damagedPaths.has(path) && wanted.hash && found.hash;
    const isExplained =
      sink.id in wanted.marks ||
      isDirty(source, sink, path) ||
      [source, sink].some(({ powerCut }) => [wanted, found].some(powerCut.mayHaveHit));
    return isChosen || (isExplained && !areBothIntact) ? 'follow' : 'corrupt';
  }
  // No loss gives a file another GFID. But a lost directory may have been made again.
  const isHarmless = wanted.gfid === found.gfid || !found.isDirectory || isExpendable(path);
  const isExplained =
    blamedBricks.includes(sink) || isMoved(found, sink, source) || isMoved(wanted, source, sink);
  return isChosen || isHarmless || isExplained ? 'follow' : 'doubt';
}

/** Null unless one side is damaged, and the other is intact. */
function judgeByContent(
  { source, blamedBricks }: Comparison,
  { path, sink, wanted }: Difference,
  found: Entry,
): Ruling | null {
  if (wanted === undefined || sink.isArbiter) return null;
  if (found.isDirectory) {
    // The sink keeps the content of each file that has the same GFID on both.
    const wouldReplaceIntact = (file: string): boolean =>
      file.startsWith(`${path}/`) &&
      !sink.damagedPaths.has(file) &&
      ![undefined, source.entries.get(file)?.gfid].includes(sink.entries.get(file)?.gfid);
    const isBlocked =
      wanted.gfid !== found.gfid && [...source.damagedPaths].some(wouldReplaceIntact);
    return isBlocked ? 'damaged' : null;
  }
  const replicaOn = (brick: Survivor, { gfid, hash }: Entry) => ({
    gfid,
    hash,
    isDamaged: brick.damagedPaths.has(path),
    isPreferred: brick === source,
    mayBeBehind: blamedBricks.includes(brick),
  });
  const winner = judgeContent(path, [replicaOn(source, wanted), replicaOn(sink, found)]);
  if (winner === 'undecided') return 'damaged';
  return winner && (winner.isPreferred ? 'follow' : 'restore');
}

/** The source lacks what the sink has, or has only an empty entry in its place. */
function judgeMissing(comparison: Comparison, difference: Difference, found: Entry): Ruling {
  const { survivors, source, isChosen, blamedBricks } = comparison;
  const { path, sink, wanted } = difference;
  const hasContent = found.isDirectory || !isBlamedFor(survivors, sink, path);
  const canRestore = !sink.isArbiter && hasContent;
  // Writers replace a file, and never empty it.
  if (canRestore && (isKey(path) || wanted?.gfid === found.gfid)) return 'restore';
  // An arbiter's file is no copy. While only it has the name, the volume refuses the key from a key
  // store. A directory that was made again would have another GFID than on the absent brick.
  if (sink.isArbiter && isKey(path)) return found.isDirectory && !wanted ? 'restore' : 'follow';
  const isDropped = survivors.some(({ record }) => record.droppedGfids.includes(found.gfid));
  if (isChosen || isDropped || isMoved(found, sink, source)) return 'follow';

  if (isExpendable(path)) {
    const isExplained =
      [sink, source].some((brick) => isBlamedFor(survivors, brick, dirname(path))) ||
      isDirty(source, sink, dirname(path)) ||
      sink.powerCut.isRecent ||
      source.powerCut.mayHaveHit(found);
    return isExplained || !canRestore ? 'follow' : 'restore';
  }
  const isCurrent = !blamedBricks.includes(sink) || isGapInSharedHistory(source, sink, path);
  if (canRestore && isCurrent) return 'restore';
  const isExplained =
    showsDeletion(comparison, difference, found) || isUnaccepted(source, difference, found);
  return wanted === undefined && isExplained ? 'follow' : 'doubt';
}

/**
 * Krill syncs a write before it accepts it. So what the source's power cut has lost was never accepted.
 * The source's directory then has its earlier time again, which does not happen if a disk loses a file.
 */
function isUnaccepted(source: Survivor, { path, sink }: Difference, found: Entry): boolean {
  const directoryMs = source.entries.get(dirname(path))?.modifiedMs ?? Number.NaN;
  const isLost = (entry: Entry): boolean =>
    source.powerCut.mayHaveHit(entry) && entry.modifiedMs > directoryMs;
  if (!found.isDirectory) return isLost(found);
  // What is in a directory is always newer than its creation. So only the sink shows when that was.
  const sinkDirectoryMs = sink.entries.get(dirname(path))?.modifiedMs ?? Number.NaN;
  return (
    sinkDirectoryMs > directoryMs + clockSkewMs &&
    [...sink.entries].every(([each, entry]) => !`${each}/`.startsWith(`${path}/`) || isLost(entry))
  );
}

/** Each brick dates a change by its own clock. */
const clockSkewMs = 1000;

/** Whether the source has other traces of that deletion, which one lost file cannot leave. */
function showsDeletion(comparison: Comparison, difference: Difference, found: Entry): boolean {
  const [{ source }, { path, sink }] = [comparison, difference];
  const snapshot = source.entries.get(snapshotFor(path) ?? '');
  const namesOfCa = namesOfSameCa(path);
  const sinkNameCount = namesOfCa.filter((name) => sink.entries.has(name)).length;
  // A CA that was never used has only one name.
  const isCaDeleted =
    !namesOfCa.some((name) => source.entries.has(name)) &&
    (sinkNameCount > 1 || (sinkNameCount === 1 && isIndexedAsDeleted(comparison, difference)));
  return isCaDeleted || (snapshot !== undefined && snapshot.modifiedMs > found.modifiedMs);
}

/**
 * Whether GlusterFS's index of changed names proves a deletion. It lists creations, too, so a brick that lacks a
 * listed name may have lost it. Two such bricks are needed if the name may be new: the sink lists it as well, or
 * awaits a full heal after a repair.
 */
function isIndexedAsDeleted({ survivors }: Comparison, { path, sink }: Difference): boolean {
  const witnesses = survivors.filter(
    ({ entries, changedPaths }) => changedPaths.has(path) && !entries.has(path),
  );
  const mayBeNew =
    sink.changedPaths.has(path) || awaitsFullHeal(sink.entries.get(dirname(path))?.marks ?? {});
  return witnesses.length >= (mayBeNew ? 2 : 1);
}

/** For a numbered file such as command-7.json: the source also has the same 6 and 8, if the sink has them. */
const isGapInSharedHistory = (source: Survivor, sink: Survivor, path: string): boolean =>
  neighboursOf(path)?.every((name) => {
    const gfid = sink.entries.get(name)?.gfid;
    return gfid === undefined || gfid === source.entries.get(name)?.gfid;
  }) ?? false;

/** Whether the entry was renamed: `other` has its GFID at a path where `own` does not. */
const isMoved = ({ gfid }: Entry, own: Survivor, other: Survivor): boolean =>
  other.pathsOf(gfid).some((path) => own.entries.get(path)?.gfid !== gfid);

const isDirty = (source: Survivor, sink: Survivor, path: string): boolean =>
  [source, sink].some(({ entries }) => entries.get(path)?.marks['dirty'] !== undefined);

const isEmpty = (brick: Survivor, path: string, { isDirectory, size }: Entry): boolean =>
  isDirectory ? !brick.hasChildren(path) : size === 0;
