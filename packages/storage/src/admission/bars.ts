/**
 * The bars of the newest generation that a node knows, and how it merges them with those of another
 * node. `compare-copies --from` may give up the changes of absent bricks. That begins a numbered generation, whose
 * bars keep those bricks offline. A bar ends when its brick is gone.
 *
 * Invariant: within one generation, a bar can end but not begin. So all nodes come to the same result,
 * in whichever order they meet.
 */
import { field, type Ip, type RecordOf, recordOf } from '@krillmanager/core';
import { firstGeneration } from '../brick/generation.ts';

export const noBars: Bars = { ...firstGeneration, endedNodes: [] };

export const barsFields = () => ({
  number: field.number,
  barredNodes: field.ips,
  /** Those of `barredNodes` whose barred bricks are gone. */
  endedNodes: field.ips,
});

export type Bars = RecordOf<typeof barsSchema>;
export const barsSchema = recordOf(barsFields);

export const activeBars = ({ barredNodes, endedNodes }: Bars): readonly Ip[] =>
  barredNodes.filter((node) => !endedNodes.includes(node));

export const endBars = (bars: Bars, nodes: readonly Ip[]): Bars => ({
  ...bars,
  endedNodes: bars.barredNodes.filter((node) => [...bars.endedNodes, ...nodes].includes(node)),
});

export function mergeBars(ownBars: Bars, peerBars: Bars, sender: Ip, self: Ip): Bars {
  const isSenderBarred = activeBars(ownBars).includes(sender);
  const isSameNumber = peerBars.number === ownBars.number;
  if (isSameNumber && peerBars.barredNodes.join() === ownBars.barredNodes.join()) {
    // A barred node speaks only for its own brick.
    const endedNodes = peerBars.endedNodes.filter((node) => !isSenderBarred || node === sender);
    return endBars(ownBars, endedNodes);
  }
  // An interrupted `--from` may have begun a generation that only this node knows.
  const isOutvoted = isSameNumber && activeBars(peerBars).includes(self);
  if (isSenderBarred || !(peerBars.number > ownBars.number || isOutvoted)) return ownBars;
  return {
    number: peerBars.number,
    barredNodes: peerBars.barredNodes,
    endedNodes: peerBars.endedNodes,
  };
}
