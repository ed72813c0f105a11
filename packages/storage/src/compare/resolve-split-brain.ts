import type { Ip } from '@krillmanager/core';
import { countVotes, type Listings } from './count-votes.ts';

/** An entry of a listing is "GFID HASH". The GFID is GlusterFS's id of the file. */
export const gfidOf = (entry: string): string => entry.replace(/ .*/, '');

const onlyGfids = (listings: Listings): Listings =>
  new Map(
    [...listings].map(([ip, files]) => [
      ip,
      new Map([...files].map(([path, entry]) => [path, gfidOf(entry)])),
    ]),
  );

/** The paths whose GFID is not the same on all bricks, in two checks. An arbiter has GFIDs, too. */
export const findGfidMismatches = (first: Listings, second: Listings): readonly string[] =>
  countVotes(onlyGfids(first), onlyGfids(second)).map(({ path }) => path);

export interface BrickMarks {
  /** For each brick, those that lack some of its changes; null if that is not known. */
  readonly aheadOf: ReadonlyMap<Ip, readonly Ip[] | null>;
  readonly arbiter?: Ip | null | undefined;
}

/**
 * The bricks that have to give up their version of a file in split-brain; none if that is not clear. An
 * accepted write has reached a majority of the bricks, and these have marked the others. A mark records
 * a missed change. So the majority has the write, and so has a brick that no other has marked.
 */
export function resolveSplitBrain(
  path: string,
  listings: Listings,
  { aheadOf, arbiter }: BrickMarks,
): readonly { readonly node: Ip; readonly path: string; readonly right: string }[] {
  const marks = [...aheadOf.values()];
  if (marks.includes(null)) return [];
  const versions = [...listings].flatMap(([node, files]) => {
    const entry = files.get(path);
    // The number of bricks that this one is ahead of; 0 if it lacks changes itself.
    const lead = marks.flat().includes(node) ? 0 : (aheadOf.get(node)?.length ?? 0);
    return entry === undefined ? [] : [{ node, entry, gfid: gfidOf(entry), lead }];
  });
  const half = listings.size / 2;
  const dataVersions = versions.filter(({ node }) => node !== arbiter);
  const source =
    // Two reverted bricks agree with each other, and must not outvote the one that heals them.
    dataVersions.find(({ lead }) => lead > half) ??
    dataVersions.find(({ gfid }) => versions.filter((each) => each.gfid === gfid).length > half) ??
    dataVersions.find(({ lead }) => lead > 0);
  if (source === undefined) return [];
  return versions
    .filter(({ gfid }) => gfid !== source.gfid)
    .map(({ node }) => ({ node, path, right: source.entry }));
}
