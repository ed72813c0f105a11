/**
 * Decides which version of a file stays, when all bricks run. A version is "GFID HASH": GlusterFS's id of the file,
 * and the hash of its content. In a choice, `right` is the version that stays, and `odd` a brick with another one.
 * `aheadOf` lists, for each brick, the bricks that lack some of its changes.
 *
 * Invariant: content decides before any majority. A damaged copy never replaces an intact one.
 */
import type { Ip } from '@krillmanager/core';
import { judgeContent } from '../brick/judge-content.ts';
import { countVotes, type Difference, type Listings } from './count-votes.ts';
import { type BrickMarks, gfidOf, resolveSplitBrain } from './resolve-split-brain.ts';

/** One brick has to give up its version of a file. */
export interface Repair {
  readonly node: Ip;
  readonly path: string;
  /** The version that stays, from a listing. */
  readonly right: string;
  /** A brick that has the right version. */
  readonly source: Ip;
  /** The version that is replaced; undefined if the brick lacks the file. */
  readonly wrong: string | undefined;
  /** The file is in split-brain. */
  readonly isSplit: boolean;
}

interface Evidence extends BrickMarks {
  /** Two listings of all bricks, some seconds apart. */
  readonly earlier: Listings;
  readonly listings: Listings;
  readonly splitBrains: ReadonlySet<string>;
  /** For each brick with content, the files that fail their check. */
  readonly damagedPaths: ReadonlyMap<Ip, ReadonlySet<string>>;
}

/** An arbiter has no content to compare. */
export const withData = (listings: Listings, arbiter: BrickMarks['arbiter']): Listings =>
  new Map([...listings].filter(([node]) => node !== arbiter));

export function chooseRepairs(evidence: Evidence) {
  const { earlier, listings, arbiter, splitBrains } = evidence;
  const votes = countVotes(withData(earlier, arbiter), withData(listings, arbiter));
  const choices = [
    ...votes.flatMap((vote) => (splitBrains.has(vote.path) ? [] : byMajority(evidence, vote))),
    ...[...splitBrains].map((path) => bySplitBrain(evidence, path)),
  ].map((choice) => byContent(evidence, choice));
  return {
    differences: choices.map(({ path, odd, right }): Difference => ({ path, odd, right })),
    repairs: choices.flatMap((choice) => repairsOf(evidence, choice)),
  };
}

interface Choice extends Difference {
  /** The bricks that give up their version. */
  readonly losers: readonly Ip[];
}

const undecided = (path: string): Choice => ({ path, odd: null, right: null, losers: [] });

function byMajority({ aheadOf }: Evidence, vote: Difference): Choice {
  // Two reverted bricks agree with each other, and must not outvote the one that heals them.
  const isNewest = (node: Ip): boolean => (aheadOf.get(node)?.length ?? 0) > aheadOf.size / 2;
  return { ...vote, losers: vote.odd === null || isNewest(vote.odd) ? [] : [vote.odd] };
}

function bySplitBrain(evidence: Evidence, path: string): Choice {
  const losers = resolveSplitBrain(path, evidence.listings, evidence);
  const { node: odd = null, right = null } = losers[0] ?? {};
  return { path, odd, right, losers: losers.map(({ node }) => node) };
}

/** Overrules a choice if a copy is damaged. */
function byContent(evidence: Evidence, choice: Choice): Choice {
  const { listings, arbiter, aheadOf, damagedPaths, splitBrains } = evidence;
  const { path } = choice;
  // A majority or a split-brain may have settled which file is the current one.
  const chosenGfid = choice.losers.length > 0 ? gfidOf(choice.right ?? '') : null;
  const replicas = [...withData(listings, arbiter)].flatMap(([node, files]) => {
    const version = files.get(path);
    if (version === undefined) return [];
    const [gfid = '', hash] = version.split(' ');
    const isDamaged = damagedPaths.get(node)?.has(path) === true;
    const mayBeBehind = aheadOf.values().some((staleNodes) => staleNodes?.includes(node) !== false);
    return { version, gfid, hash, isDamaged, mayBeBehind, isPreferred: gfid === chosenGfid };
  });
  const winner = judgeContent(path, replicas);
  // If all copies are damaged, only a split-brain is resolved, so that the file can at least be written again.
  const isLost = replicas.some(({ isDamaged }) => isDamaged) && !splitBrains.has(path);
  if (winner === null) return isLost ? undecided(path) : choice;
  if (winner === 'undecided') return undecided(path);
  const losers = [...listings].flatMap(([node, files]) => {
    const version = files.get(path) ?? '';
    const isEqual = node === arbiter ? gfidOf(version) === winner.gfid : version === winner.version;
    return isEqual ? [] : node;
  });
  return { path, odd: losers[0] ?? null, right: winner.version, losers };
}

function repairsOf(
  { listings, arbiter, splitBrains }: Evidence,
  choice: Choice,
): readonly Repair[] {
  const { path, right, losers } = choice;
  const [source] =
    [...withData(listings, arbiter)].find(([, files]) => files.get(path) === right) ?? [];
  if (right === null || source === undefined) return [];
  return losers.map((node) => {
    const wrong = listings.get(node)?.get(path);
    return { node, path, right, source, wrong, isSplit: splitBrains.has(path) };
  });
}
