import type { Ip } from '../base/ip.ts';

/** The files of one GlusterFS brick (replica). Each path maps to its version: the GFID and the hash of the content. */
export type Listing = ReadonlyMap<string, string>;

export interface Difference {
  readonly path: string;
  /** The node whose file differs from that of all others; null if there is no such node. */
  readonly odd: Ip | null;
  /** The version that all other bricks have; null if `odd` is null. */
  readonly right: string | null;
}

/**
 * The files in which the bricks differ, from two successive listings of each brick. A file that changes between them is
 * still being written, and is skipped. A file that only one brick has is left to GlusterFS.
 */
export function findDifferences(
  first: ReadonlyMap<Ip, Listing>,
  second: ReadonlyMap<Ip, Listing>,
): readonly Difference[] {
  const nodes = [...second.keys()];
  const paths = new Set([...second.values()].flatMap((listing) => [...listing.keys()]));
  return [...paths].flatMap((path): readonly Difference[] => {
    const versions = nodes.map((ip) => second.get(ip)?.get(path));
    const isSteady = nodes.every((ip, at) => first.get(ip)?.get(path) === versions[at]);
    if (!isSteady || new Set(versions).size === 1) return [];
    if (versions.filter((each) => each !== undefined).length < 2) return [];
    // The right version is the one that occurs more than once.
    const right = versions.find((each, at) => versions.indexOf(each) !== at);
    // Of five bricks, two may have the same wrong file. GlusterFS might then heal one from the other.
    const hasOneOutlier = versions.filter((each) => each !== right).length === 1;
    if (right === undefined || !hasOneOutlier) return [{ path, odd: null, right: null }];
    return [{ path, odd: nodes[versions.findIndex((each) => each !== right)] ?? null, right }];
  });
}

/** One brick takes another one's version of a file. Versions are as in a listing. */
export interface FileRepair {
  readonly node: Ip;
  readonly path: string;
  readonly right: string;
  /** A brick that has the right version. */
  readonly source: Ip;
  /** Null if the brick lacks the file. */
  readonly wrong: string | null;
}
