/**
 * What a node knows of the newest generation, and what it takes from another node.
 *
 * Invariant: within one generation a bar only ends. So all nodes come to the same result, in
 * whichever order they meet.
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

export const standingBars = ({ barredNodes, endedNodes }: Bars): readonly Ip[] =>
  barredNodes.filter((node) => !endedNodes.includes(node));

export const endBars = (bars: Bars, nodes: readonly Ip[]): Bars => ({
  ...bars,
  endedNodes: bars.barredNodes.filter((node) => [...bars.endedNodes, ...nodes].includes(node)),
});

export function mergeBars(ours: Bars, theirs: Bars, sender: Ip, self: Ip): Bars {
  const isSenderBarred = standingBars(ours).includes(sender);
  const isSameNumber = theirs.number === ours.number;
  if (isSameNumber && theirs.barredNodes.join() === ours.barredNodes.join()) {
    // A barred node speaks only for its own brick.
    const endedNodes = theirs.endedNodes.filter((node) => !isSenderBarred || node === sender);
    return endBars(ours, endedNodes);
  }
  // An interrupted `--from` may have begun a generation that only this node knows.
  const isOutvoted = isSameNumber && standingBars(theirs).includes(self);
  if (isSenderBarred || !(theirs.number > ours.number || isOutvoted)) return ours;
  return { number: theirs.number, barredNodes: theirs.barredNodes, endedNodes: theirs.endedNodes };
}
