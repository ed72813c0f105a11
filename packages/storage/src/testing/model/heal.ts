/**
 * What GlusterFS's heals do, while all bricks run. They check no content.
 *
 * - A directory follows a brick that nobody blames. Without one, or if a brick is dirty, it is merged.
 * - Each self-heal daemon prefers its own brick as the source.
 * - A lookup deletes a name that all unblamed bricks lack, and gives any other name to all bricks.
 */
import { dirname } from 'node:path';
import type { Entry } from '../../brick/brick-tree.ts';
import { type Brick, copyTree, fullHeal, removeTree, setMark, storedOn, sync } from './bricks.ts';

export interface Healer {
  /** The brick whose daemon comes first. */
  readonly own?: Brick | undefined;
  /** Gets each name of a directory that is merged, unless a repair should have prevented that. */
  readonly onMerge: (path: string) => void;
}

const marksAgainst = (bricks: readonly Brick[], { id }: Brick, path: string) =>
  bricks.flatMap(({ entries }) => entries.get(path)?.marks[id] ?? []);

const dirtyIn = (bricks: readonly Brick[], path: string) =>
  bricks.filter(({ entries }) => entries.get(path)?.marks['dirty'] !== undefined);

/** In the order of the healer's preference. */
const unblamedFor = (bricks: readonly Brick[], path: string, { own }: Healer) =>
  bricks
    .filter((brick) => marksAgainst(bricks, brick, path).length === 0)
    .toSorted(
      (a, b) => Number(b === own) - Number(a === own) || Number(a.isArbiter) - Number(b.isArbiter),
    );

/** @returns none if the directory of this name is merged */
function sourcesFor(bricks: readonly Brick[], path: string, healer: Healer): readonly Brick[] {
  const [unblamed, dirty] = [
    unblamedFor(bricks, dirname(path), healer),
    dirtyIn(bricks, dirname(path)),
  ];
  if (unblamed.length === 0 || dirty.some(({ isRepaired }) => !isRepaired)) healer.onMerge(path);
  return dirty.length > 0 ? [] : unblamed;
}

/** A client looks up a name, and each directory on its way. */
export function lookUp(bricks: readonly Brick[], path: string, healer: Healer): void {
  if (path === '.') return;
  lookUp(bricks, dirname(path), healer);
  if (new Set(bricks.map(({ entries }) => entries.get(dirname(path))?.gfid)).size > 1) return;
  const sources = sourcesFor(bricks, path, healer);
  const isDeleted = sources.length > 0 && !sources.some(({ entries }) => entries.has(path));
  if (isDeleted) for (const brick of bricks) removeTree(brick, path);
  else spread(bricks, path, healer);
  bricks.forEach(sync);
}

/** Gives an entry to the bricks that lack it, or its content. @returns null for a split-brain, which stays */
function spread(bricks: readonly Brick[], path: string, healer: Healer): Entry | null {
  const holders = bricks.filter(({ entries }) => entries.has(path));
  if (new Set(holders.map(({ entries }) => entries.get(path)?.gfid)).size !== 1) return null;
  const [holder = holders[0] as Brick] = unblamedFor(bricks, path, healer).filter(
    (brick) => holders.includes(brick) && !brick.isArbiter,
  );
  const entry = holder.entries.get(path) as Entry;
  const isDirty = dirtyIn(bricks, path).length > 0;
  for (const sink of bricks) {
    const isBehind = !entry.isDirectory && (isDirty || marksAgainst(bricks, sink, path).length > 0);
    if (!holders.includes(sink) || (isBehind && !holder.isArbiter))
      sink.entries.set(path, storedOn(sink, { ...entry, marks: {} }));
    // A new directory is still empty.
    if (!holders.includes(sink) && entry.isDirectory)
      for (const each of holders) setMark(each, path, sink.id, fullHeal);
  }
  if (!entry.isDirectory) clearMarks(bricks, path);
  return entry;
}

function clearMarks(bricks: readonly Brick[], path: string): void {
  for (const brick of bricks)
    for (const id of ['dirty', ...bricks.map(({ id }) => id)]) setMark(brick, path, id, null);
}

/** The self-heal daemons, and the lookups that follow them. */
export function heal(bricks: readonly Brick[], healer: Healer): void {
  healDirectory(bricks, '.', healer);
  for (const brick of bricks) {
    const isPending = (path: string) =>
      Object.keys(brick.entries.get(dirname(path))?.marks ?? {}).length > 0;
    brick.changedPaths = new Set(brick.changedPaths.values().filter(isPending));
    sync(brick);
  }
}

function healDirectory(bricks: readonly Brick[], directory: string, healer: Healer): void {
  const paths = new Set(
    bricks.flatMap(({ entries }) =>
      [...entries.keys()].filter((path) => path !== '.' && dirname(path) === directory),
    ),
  );
  let hasSplitBrain = false;
  for (const path of paths) {
    const [source] = sourcesFor(bricks, path, healer);
    if (source !== undefined) followSource(bricks, source, path);
    const entry = spread(bricks, path, healer);
    if (entry?.isDirectory) healDirectory(bricks, path, healer);
    hasSplitBrain ||= entry === null && bricks.some(({ entries }) => entries.has(path));
  }
  // A healed directory gets the time of its source.
  const modifiedMs = Math.max(
    ...bricks.map(({ entries }) => entries.get(directory)?.modifiedMs ?? 0),
  );
  for (const { entries } of bricks) {
    const entry = entries.get(directory);
    if (entry !== undefined) entries.set(directory, { ...entry, modifiedMs });
  }
  if (!hasSplitBrain) clearMarks(bricks, directory);
}

/** A granular heal deletes only the names in an index. */
function followSource(bricks: readonly Brick[], source: Brick, path: string): void {
  const gfid = source.entries.get(path)?.gfid;
  const isListed = bricks.some(({ changedPaths }) => changedPaths.has(path));
  for (const sink of bricks) {
    const marks = marksAgainst(bricks, sink, dirname(path));
    if (marks.length === 0 || sink.entries.get(path)?.gfid === gfid) continue;
    if (!marks.includes(fullHeal) && !isListed && gfid === undefined) continue;
    removeTree(sink, path);
    if (!source.isArbiter) copyTree(source, sink, path);
  }
}
