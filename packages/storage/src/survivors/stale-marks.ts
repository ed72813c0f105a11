/**
 * A mark is a `trusted.afr` attribute by which one brick blames another for a missed change. A repair clears
 * marks only on the running bricks. So a brick that returns may blame one that was repaired in its absence.
 *
 * An agreement records when a repair found the running bricks equal, and their stamps. A stamp is a number that
 * rises whenever the agents of two bricks meet. `holder` has the marks, and they blame the brick `against`.
 *
 * Invariant: those marks are stale if the returning brick has accepted no change since. A change needs a
 * majority, and so a brick that ran at the repair. Both the stamps and the file times have to rule that out:
 * an agent can be dead, and a clock can jump.
 */

import { isExpendable, isScratch } from '../brick/name-kinds.ts';
import type { Agreement } from '../brick/repair-record.ts';
import type { Bricks, Survivor } from './survivor.ts';

export interface StaleMarks {
  readonly holder: Survivor;
  readonly against: Survivor;
  readonly paths: readonly string[];
}

export const agreementOf = ({ survivors, absent }: Bricks, atMs: number): Agreement => ({
  atMs,
  stamps: Object.fromEntries(
    survivors.map(({ node, stamps }) => [
      node,
      Object.fromEntries([...absent.keys()].map((other) => [other, stamps[other]?.own ?? 0])),
    ]),
  ),
});

export const findStaleMarks = (survivors: readonly Survivor[]): readonly StaleMarks[] =>
  survivors.flatMap((against) =>
    survivors.flatMap((holder) => {
      const { agreement } = against.record;
      if (agreement === null || hasMet(holder, agreement, survivors)) return [];
      const paths = [...holder.entries].flatMap(([path, { marks }]) =>
        against.id in marks ? path : [],
      );
      const isStale = paths.length > 0 && !hasLaterEntry(holder, against, agreement);
      return isStale ? { holder, against, paths } : [];
    }),
  );

export const withoutStaleMarks = (brick: Survivor, staleMarks: readonly StaleMarks[]): Survivor => {
  const staleIds = staleMarks.flatMap(({ holder, against }) =>
    holder === brick ? against.id : [],
  );
  if (staleIds.length === 0) return brick;
  const entries = [...brick.entries].map(([path, entry]) => {
    const marks = Object.entries(entry.marks).filter(([id]) => !staleIds.includes(id));
    return [path, { ...entry, marks: Object.fromEntries(marks) }] as const;
  });
  return { ...brick, entries: new Map(entries) };
};

/** Whether the holder may have met a brick of the agreement since. One that runs now shows that by its own marks. */
const hasMet = (holder: Survivor, { stamps }: Agreement, survivors: readonly Survivor[]): boolean =>
  Object.entries(stamps).some(([node, ownStamps]) => {
    const stamp = ownStamps[holder.node];
    if (stamp === undefined) return true; // The holder was not absent then.
    if (survivors.some((brick) => brick.node === node)) return false;
    return (holder.stamps[node]?.seen ?? Number.POSITIVE_INFINITY) > stamp;
  });

const hasLaterEntry = (holder: Survivor, other: Survivor, { atMs }: Agreement): boolean =>
  [...holder.entries].some(
    ([path, { gfid, modifiedMs }]) =>
      modifiedMs >= atMs &&
      gfid !== other.entries.get(path)?.gfid &&
      !isExpendable(path) &&
      !isScratch(path),
  );
