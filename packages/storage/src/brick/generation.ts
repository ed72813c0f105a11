/**
 * `compare-copies --from` may give up changes that an absent brick has. GlusterFS would merge the two
 * states at its return. So that choice begins a generation, which bars the bricks that were absent.
 *
 * Invariant: only a minority of the bricks is barred. So a bar loses no change that is accepted later.
 */
import { join } from 'node:path';
import { field, type Ip, type RecordOf, recordOf } from '@krillmanager/core';
import { metaDirOf } from './brick-layout.ts';

export type Generation = RecordOf<typeof generationSchema>;
export const generationSchema = recordOf(() => ({
  number: field.number,
  /** The nodes whose bricks were absent when it began. */
  barredNodes: field.ips,
}));

/** The generation of a brick without a generation file. */
export const firstGeneration: Generation = { number: 0, barredNodes: [] };

export const generationFileOf = (brick: string): string =>
  join(metaDirOf(brick), 'krillmanager-generation.json');

/** A new brick on a barred node gets the current generation, which ends the bar. */
export const isBarred = (
  node: Ip,
  nodeGeneration: Generation,
  latestGeneration: Generation,
): boolean =>
  latestGeneration.barredNodes.includes(node) && nodeGeneration.number < latestGeneration.number;
