import type { HostFiles, Ip } from '@krillmanager/core';
import { field, paths, recallRecord, recordOf, rootOnly } from '@krillmanager/core';

/** What `krillmanager compare-copies` has found. */
export interface Comparison {
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** A brick was reverted or seeded. The next comparison follows its heal. */
  readonly awaitsHeal?: true;
  /** The share of the old history that the next daily comparison reads. */
  readonly nextShare?: number;
  readonly mended?: readonly { readonly node: Ip; readonly path: string }[];
  /** Files for which no majority was found, or that could not be replaced. */
  readonly differing?: readonly string[];
}

const comparisonSchema = recordOf<Comparison>(() => ({
  atMs: field.number,
  nextShare: field.number.optional(),
  mended: field.list({ node: field.text, path: field.text }).optional(),
  differing: field.texts.optional(),
}));

const file = `${paths.local}/compared.json`;

export const recordComparison = (local: HostFiles, comparison: Comparison): Promise<void> =>
  local.write(file, JSON.stringify(comparison), rootOnly);

export const readComparison = (local: HostFiles): Promise<Comparison | null> =>
  recallRecord(local, file, comparisonSchema);
