/**
 * All entries of one brick, read from the brick's own disk. A mark is one of GlusterFS's `trusted.afr`
 * attributes: it counts the changes of an entry that another brick has missed.
 */
import { dirname } from 'node:path';
import { onVolume } from '@krillmanager/core';
import type { Generation } from './generation.ts';
import type { RepairRecord } from './repair-record.ts';
import type { StampsByNode } from './stamps.ts';

export interface Entry {
  readonly gfid: string;
  readonly isDirectory: boolean;
  /** "MODE:UID:GID", with the mode in octal. */
  readonly rights: string;
  readonly size: number;
  readonly modifiedMs: number;
  /** Only of regular files, and not of Krill's old commands. */
  readonly hash?: string;
  /**
   * The counters of the marks that are not zero, in hex. The key is the id of a brick that lacks
   * changes of this entry, or `dirty` if a change has begun and not ended.
   */
  readonly marks: Readonly<Record<string, string>>;
}

/** By their paths in the brick. Its root is ".". */
export type Entries = ReadonlyMap<string, Entry>;

export interface BrickTree {
  readonly entries: Entries;
  /**
   * Names that were made or deleted through the volume, while another brick missed that. It has only
   * those of `indexedDirectories`, and may be incomplete where a full heal is due.
   */
  readonly changedPaths: ReadonlySet<string>;
  /** Its first heal had finished when the listing began. */
  readonly isComplete: boolean;
  readonly uptimeMs: number;
  /** By that server's clock, as are the times of its entries. */
  readonly bootMs: number;
  /** These three are the brick's own records. */
  readonly stamps: StampsByNode;
  readonly record: RepairRecord;
  readonly generation: Generation;
}

/** The indexes of other directories decide nothing, and have a name for each temporary file. */
export const indexedDirectories: readonly string[] = [
  onVolume.krillCas,
  onVolume.krillObjects,
  onVolume.krillGuard,
  dirname(onVolume.krillKey),
];

/** On a directory, the first counter of a mark demands a heal of all its names. */
export const awaitsFullHeal = (marks: Entry['marks']): boolean =>
  Object.values(marks).some((hex) => !hex.startsWith('00000000'));
