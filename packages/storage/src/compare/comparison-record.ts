import {
  field,
  type HostFiles,
  loadRecord,
  paths,
  type RecordOf,
  recordOf,
  rootOnly,
} from '@krillmanager/core';

/** What `krillmanager compare-copies` has found. */
export type Comparison = RecordOf<typeof comparisonSchema>;
const comparisonSchema = recordOf(() => ({
  /** Milliseconds since the epoch. */
  atMs: field.number,
  /** A brick was reverted or seeded. The next comparison follows its heal. */
  awaitsHeal: field.flag.optional().catch(true),
  /** The share of the old history that the next daily comparison reads. */
  nextShare: field.number.optional(),
  /** The files that were repaired. */
  mended: field
    .list({ node: field.ip, path: field.text, isSplit: field.flag.optional() })
    .optional(),
  /** Files for which no majority was found, or that could not be replaced. */
  differing: field.texts.optional(),
}));

const file = `${paths.local}/compared.json`;

export const recordComparison = (local: HostFiles, comparison: Comparison): Promise<void> =>
  local.write(file, JSON.stringify(comparison), rootOnly);

export const readComparison = (local: HostFiles): Promise<Comparison | null> =>
  loadRecord(local, file, comparisonSchema);
