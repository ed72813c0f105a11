import type { Ip, Listing } from '@krillmanager/core';
import { findDifferences } from '../brick/find-differences.ts';

export type Listings = ReadonlyMap<Ip, Listing>;

export interface Difference {
  readonly path: string;
  /** The node whose file differs from that of all others; null if there is no such node. */
  readonly odd: Ip | null;
  /** The version that all other bricks have; null if `odd` is null. */
  readonly right: string | null;
}

/** The lasting differences of two listings of each brick. A file that only one brick has is left to GlusterFS. */
export function countVotes(earlier: Listings, later: Listings): readonly Difference[] {
  const nodes = [...later.keys()];
  const differences = findDifferences(
    [...later].map(([node, files]) => ({ earlier: earlier.get(node) ?? new Map(), later: files })),
    new Set(later.values().flatMap((files) => files.keys())),
    { differ: (versions) => versions.some((each) => each !== versions[0]), versionOf: String },
  );
  return differences.flatMap(({ path, entries: versions, isLasting }): Difference | [] => {
    if (!isLasting || versions.filter((each) => each !== undefined).length < 2) return [];
    // The right version is the one that occurs more than once.
    const right = versions.find((each, at) => versions.indexOf(each) !== at);
    const [odd = null, ...otherOutliers] = nodes.filter((_node, at) => versions[at] !== right);
    // Of five bricks, two may have the same wrong file. GlusterFS might then heal one from the other.
    if (right === undefined || otherOutliers.length > 0) return { path, odd: null, right: null };
    return { path, odd, right };
  });
}
