/**
 * Bricks in memory, and what GlusterFS does to them. `histories.full.lab.test.ts` holds it against real hosts.
 *
 * - A change needs a majority. The bricks that take it mark the others on its directory, and list its name.
 * - They flag that directory as `dirty` before the change, and set the marks after it. So a crash leaves only the flag.
 * - A sync makes all earlier changes of a brick durable. A power cut loses those after the last one.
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
  /** No write has failed on it since a repair found it equal to the others. */
  isRepaired?: boolean;
  /** The files of its node's key store, by their paths. */
  storeFiles: ReadonlyMap<string, string>;
}

export const newBrick = (number: number, isArbiter: boolean): Brick => ({
  ...{ node: `10.0.0.${number}` as Ip, id: `client-${number}`, isArbiter },
  ...{ state: 'running', bootMs: 0, entries: new Map(), durable: new Map() },
  ...{ changedPaths: new Set(), stamps: {}, record: noRepairRecord, generation: firstGeneration },
  storeFiles: new Map(),
});

/** The contents that a disk can leave. Only `flipped` passes a check. */
export const wrongContents = { empty: 'empty', rot: 'rotten', flip: 'flipped' } as const;

export const failsCheck = ({ hash }: Entry): boolean =>
  hash === wrongContents.empty || hash === wrongContents.rot;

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

/** A write has begun on this brick, and has not ended. */
export function setDirty(brick: Brick, path: string): void {
  setMark(brick, path, 'dirty', brick.entries.get(path)?.isDirectory ? pendingNames : pendingData);
  brick.isRepaired = false;
}

export function removeTree({ entries }: Brick, top: string): void {
  for (const path of entries.keys()) if (isBelow(path, top)) entries.delete(path);
}

export const storedOn = ({ isArbiter }: Brick, entry: Entry): Entry =>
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

/** The nodes of the bricks that this one has any mark against. */
export const aheadOf = ({ entries }: Brick, bricks: readonly Brick[]): readonly Ip[] =>
  bricks.flatMap(({ id, node }) => (entries.values().some(({ marks }) => id in marks) ? node : []));
