/**
 * Bricks in memory, and what GlusterFS does to them. `histories.full.lab.test.ts` holds it against real hosts.
 *
 * - A change needs a majority. The bricks that take it mark the others on its directory, and list its name.
 * - A sync makes all earlier changes of a brick durable. A power cut loses those after the last one.
 * - A heal needs all bricks. It follows a brick that nobody blames, and merges a directory that has none.
 */
import { dirname } from 'node:path';
import type { Ip } from '@krillmanager/core';
import type { Entry } from '../../brick/brick-tree.ts';
import { firstGeneration, type Generation } from '../../brick/generation.ts';
import { noRepairRecord, type RepairRecord } from '../../brick/repair-record.ts';
import type { StampsByNode } from '../../brick/stamps.ts';

export interface Brick {
  readonly node: Ip;
  readonly id: string;
  readonly isArbiter: boolean;
  state: 'running' | 'cut' | 'off';
  bootMs: number;
  /** A file's `hash` stands for its content. */
  entries: Map<string, Entry>;
  /** What a power cut leaves. */
  durable: ReadonlyMap<string, Entry>;
  /** The index of a granular heal. */
  changedPaths: ReadonlySet<string>;
  stamps: StampsByNode;
  record: RepairRecord;
  generation: Generation;
  /** The operator has given up changes in its absence. */
  isOverruled?: boolean;
}

export const newBrick = (number: number, isArbiter: boolean): Brick => ({
  ...{ node: `10.0.0.${number}` as Ip, id: `client-${number}`, isArbiter },
  ...{ state: 'running', bootMs: 0, entries: new Map(), durable: new Map() },
  ...{ changedPaths: new Set(), stamps: {}, record: noRepairRecord, generation: firstGeneration },
});

export const isBelow = (path: string, top: string): boolean =>
  path === top || path.startsWith(`${top}/`);

export function sync(brick: Brick): void {
  brick.durable = new Map(brick.entries);
}

export function cutPower(brick: Brick): void {
  brick.entries = new Map(brick.durable);
  brick.state = 'off';
}

const pendingNames = '000000000000000000000001';
const pendingData = '000000010000000000000000';
export const fullHeal = '000000010000000100000001';

/** @param hex null clears the mark */
export function setMark({ entries }: Brick, path: string, id: string, hex: string | null): void {
  const entry = entries.get(path);
  if (entry === undefined) return;
  const { [id]: formerHex, ...marks } = entry.marks;
  const mark = hex !== null && { [id]: formerHex === fullHeal ? formerHex : hex };
  entries.set(path, { ...entry, marks: { ...marks, ...mark } });
}

export function removeTree({ entries }: Brick, top: string): void {
  for (const path of entries.keys()) if (isBelow(path, top)) entries.delete(path);
}

const storedOn = ({ isArbiter }: Brick, entry: Entry): Entry =>
  isArbiter && !entry.isDirectory ? { ...entry, size: 0, hash: 'empty' } : entry;

export function copyTree(source: Brick, sink: Brick, top: string): void {
  for (const [path, entry] of source.entries)
    if (isBelow(path, top)) sink.entries.set(path, storedOn(sink, { ...entry, marks: {} }));
}

/** Creates, replaces or removes a name on these bricks, which mark the rest. */
export function changeName(
  bricks: readonly Brick[],
  takers: readonly Brick[],
  { path, entry, atMs }: { path: string; entry: Entry | null; atMs: number },
): void {
  const missedIds = bricks.flatMap((brick) => (takers.includes(brick) ? [] : brick.id));
  for (const brick of takers) {
    removeTree(brick, path);
    if (entry !== null) brick.entries.set(path, storedOn(brick, entry));
    const parent = brick.entries.get(dirname(path));
    if (parent) brick.entries.set(dirname(path), { ...parent, modifiedMs: atMs });
    for (const id of missedIds) {
      setMark(brick, dirname(path), id, pendingNames);
      setMark(brick, path, id, entry?.isDirectory ? pendingNames : pendingData);
    }
    if (missedIds.length > 0) brick.changedPaths = new Set([...brick.changedPaths, path]);
  }
}

/**
 * The self-heal daemon, and the lookups that follow it.
 * @param onMerge gets each name of a directory for which all bricks are blamed
 */
export function heal(
  bricks: readonly Brick[],
  onMerge: (path: string) => void,
  directory = '.',
): void {
  const marksAgainst = ({ id }: Brick, path: string) =>
    bricks.flatMap(({ entries }) => entries.get(path)?.marks[id] ?? []);
  const unblamedFor = (path: string) =>
    bricks.filter((brick) => marksAgainst(brick, path).length === 0);
  const sources = unblamedFor(directory);
  const source = sources.find(({ isArbiter }) => !isArbiter) ?? sources[0];
  const paths = new Set(
    bricks.flatMap(({ entries }) =>
      [...entries.keys()].filter((path) => path !== '.' && dirname(path) === directory),
    ),
  );
  for (const path of paths) {
    const gfidOn = (brick: Brick) => brick.entries.get(path)?.gfid;
    if (source === undefined) onMerge(path);
    const isListed = bricks.some(({ changedPaths }) => changedPaths.has(path));
    for (const sink of bricks) {
      const marks = marksAgainst(sink, directory);
      const isVisited = marks.includes(fullHeal) || (marks.length > 0 && isListed);
      const isOverruled = gfidOn(sink) !== (source && gfidOn(source));
      if (!source || !isOverruled || !(isVisited || (marks.length > 0 && gfidOn(source)))) continue;
      removeTree(sink, path);
      if (!source.isArbiter) copyTree(source, sink, path);
    }
    const holders = bricks.filter(gfidOn);
    // Two GFIDs for one name are a split-brain, which stays.
    if (new Set(holders.map(gfidOn)).size !== 1) continue;
    const [holder = holders[0] as Brick] = unblamedFor(path).filter(
      (brick) => holders.includes(brick) && !brick.isArbiter,
    );
    const entry = holder.entries.get(path) as Entry;
    for (const sink of bricks) {
      const isBehind = !entry.isDirectory && marksAgainst(sink, path).length > 0;
      if (!holders.includes(sink) || (isBehind && !holder.isArbiter))
        sink.entries.set(path, storedOn(sink, { ...entry, marks: {} }));
    }
    if (entry.isDirectory) heal(bricks, onMerge, path);
    for (const brick of bricks) for (const { id } of bricks) setMark(brick, path, id, null);
  }
  // A healed directory gets the time of its source.
  const modifiedMs = Math.max(
    ...bricks.map(({ entries }) => entries.get(directory)?.modifiedMs ?? 0),
  );
  for (const { entries } of bricks) {
    const entry = entries.get(directory);
    if (entry !== undefined) entries.set(directory, { ...entry, modifiedMs });
  }
  if (directory !== '.') return;
  for (const brick of bricks) {
    for (const { id } of bricks) setMark(brick, '.', id, null);
    brick.changedPaths = new Set();
    sync(brick);
  }
}
