import { chooseRepairs } from '../../compare/choose-repairs.ts';
import { findGfidMismatches } from '../../compare/resolve-split-brain.ts';
import { aheadOf, type Brick, copyTree } from './bricks.ts';
import { damagedOn } from './run-repair.ts';

/** Runs the real comparison's choice on bricks that are healed. @returns whether it has replaced a file */
export function compareAll(bricks: readonly Brick[]): boolean {
  const brickOf = new Map(bricks.map((brick) => [brick.node, brick]));
  const byNode = <T>(of: (brick: Brick) => T) =>
    new Map(bricks.map((brick) => [brick.node, of(brick)]));
  const listings = byNode(
    ({ entries }) =>
      new Map(
        [...entries].flatMap(([path, { gfid, hash, isDirectory }]) =>
          isDirectory ? [] : [[path, `${gfid} ${hash}`]],
        ),
      ),
  );
  const { repairs } = chooseRepairs({
    ...{ earlier: listings, listings, aheadOf: byNode((brick) => aheadOf(brick, bricks)) },
    arbiter: bricks.find(({ isArbiter }) => isArbiter)?.node,
    splitBrains: new Set(findGfidMismatches(listings, listings)),
    damagedPaths: byNode((brick) => new Set(damagedOn(brick, brick.entries.keys()))),
  });
  for (const { node, source, path } of repairs)
    copyTree(brickOf.get(source) as Brick, brickOf.get(node) as Brick, path);
  return repairs.length > 0;
}
