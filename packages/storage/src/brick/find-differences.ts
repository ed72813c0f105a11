/** A change reaches all bricks within this time. So two listings this far apart show which differences last. */
export const settleMs = 2000;

/** Two listings of one brick, by path. */
export interface ListedTwice<Entry> {
  readonly earlier: ReadonlyMap<string, Entry>;
  readonly later: ReadonlyMap<string, Entry>;
}

interface Rules<Entry> {
  /** It gets one entry for each brick; undefined where the brick lacks the path. */
  readonly differ: (entries: readonly (Entry | undefined)[], path: string) => boolean;
  /** What a write changes. */
  readonly versionOf: (entry: Entry | undefined) => unknown;
}

/** The paths at which the later listings differ. A difference lasts if no brick's entry has changed between its listings. */
export function findDifferences<Entry>(
  bricks: readonly ListedTwice<Entry>[],
  paths: Iterable<string>,
  { differ, versionOf }: Rules<Entry>,
) {
  return [...paths].flatMap((path) => {
    const entries = bricks.map(({ later }) => later.get(path));
    if (!differ(entries, path)) return [];
    const isLasting = bricks.every(
      ({ earlier }, at) => versionOf(earlier.get(path)) === versionOf(entries[at]),
    );
    return { path, entries, isLasting };
  });
}
