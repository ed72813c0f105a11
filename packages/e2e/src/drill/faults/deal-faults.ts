import type { Random } from '@krillmanager/testkit/random';
import { weightsBesideAbsence } from './absence.ts';
import { damages } from './damages.ts';
import { disagreements } from './disagreements.ts';
import { type DrillFault, faults } from './faults.ts';
import { lastingFaults } from './lasting-faults.ts';
import { reverts } from './reverts.ts';
import { tasks } from './tasks.ts';

export const allFaults: readonly DrillFault[] = [
  ...faults,
  ...damages,
  ...tasks,
  ...disagreements,
  ...reverts,
  ...lastingFaults,
];

export const faultsNamed = (...names: readonly string[]): readonly DrillFault[] =>
  names.flatMap((wanted) => {
    if (wanted === 'lasting') return lastingFaults;
    const fault = allFaults.find(({ name }) => name === wanted);
    if (fault === undefined) throw new Error(`there is no fault "${wanted}"`);
    return fault;
  });

interface Shape {
  readonly nodes: number;
  readonly arbiter?: boolean;
  readonly mirror?: boolean;
  readonly absent?: boolean;
}

export const suitsShape = (fault: DrillFault, { nodes, arbiter, mirror, absent }: Shape): boolean =>
  (fault.needs ?? 1) <= nodes &&
  !(fault.needsThreeCopies && arbiter) &&
  !(fault.stopsMirrors && mirror) &&
  (!absent || fault.name in weightsBesideAbsence);

/** One lasting fault takes half of this. */
const longDrillMinutes = 10;

export interface Choice {
  readonly among: readonly DrillFault[];
  /** No round begins after this time. */
  readonly minutes: number;
  /** The user has named these faults. Otherwise a short drill leaves the lasting ones out. */
  readonly areChosen?: boolean;
}

export const faultsFor = ({ among, minutes, areChosen }: Choice): readonly DrillFault[] =>
  among.filter(({ lastsAt }) => !lastsAt || areChosen || minutes >= longDrillMinutes);

/** A drill of half an hour begins with a stall that outlasts the agent's timers, such as its watchdog. */
export const openingRounds = ({ among, minutes }: Choice): readonly (readonly DrillFault[])[] =>
  among
    .filter(({ name }) => name === 'disk-stalls' && minutes >= 30)
    .map((fault) => [{ ...fault, lastsMinutes: 15 }]);

/**
 * The faults of each round, in the order in which they strike. They come from a shuffled deck, so
 * that a long drill has all of them. Some strike together, and a third of all are sequels.
 */
export function* dealFaults(
  among: readonly DrillFault[],
  random: Random,
  /** In place of the faults' own, by name. */
  weights: Readonly<Record<string, number>> = {},
): Generator<readonly DrillFault[], never> {
  const deck: DrillFault[] = [];
  const cardsOf = (fault: DrillFault) =>
    Array(weights[fault.name] ?? fault.weight ?? 1).fill(fault);
  const draw = (): DrillFault => {
    if (deck.length === 0) deck.push(...random.shuffle(among.flatMap(cardsOf)));
    return deck.pop() as DrillFault;
  };
  let [dealt, sequels] = [0, 0];
  const withSequel = (round: readonly DrillFault[]): readonly DrillFault[] => {
    dealt += round.length;
    if (3 * (sequels + 1) > dealt + 1) return round;
    const [sequel] = random.shuffle(
      among.filter((next) => round.every((each) => mayFollow(each, next))),
    );
    if (sequel === undefined) return round;
    [dealt, sequels] = [dealt + 1, sequels + 1];
    return [...round, { ...sequel, isSequel: true }];
  };
  for (;;) {
    const [first, second] = [draw(), draw()];
    if (random.happens(0.5) && mayMeet(first, second)) {
      yield withSequel([first, second].toSorted((a, b) => rank(a) - rank(b)));
    } else {
      yield withSequel([first]);
      yield withSequel([second]);
    }
  }
}

/** A lasting fault of one node relapses. To destroy a replica before the others have healed would lose data. */
const mayFollow = (before: DrillFault, next: DrillFault): boolean =>
  before.lastsAt
    ? next === before && before.sparesHost === true
    : !next.destroys && !tasks.includes(next) && mayMeet(before, next);

const mayMeet = (one: DrillFault, other: DrillFault): boolean =>
  one !== other &&
  !one.isAlone &&
  !other.isAlone &&
  !one.lastsAt &&
  !other.lastsAt &&
  !(one.isLast && other.isLast) &&
  !(one.does && other.does && one.does !== other.does) &&
  !(one.destroys && other.destroys);

/** A task begins before the fault that disturbs it. */
const rank = (fault: DrillFault): number => (tasks.includes(fault) ? 0 : fault.isLast ? 2 : 1);
