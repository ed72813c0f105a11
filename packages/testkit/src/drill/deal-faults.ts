import { disagreements } from './disagreements.ts';
import { type Fault, faults } from './faults.ts';
import { lastingFaults } from './lasting-faults.ts';
import type { Random } from './random.ts';
import { reverts } from './reverts.ts';
import { tasks } from './tasks.ts';

export const allFaults: readonly Fault[] = [
  ...faults,
  ...tasks,
  ...disagreements,
  ...reverts,
  ...lastingFaults,
];

export const faultsNamed = (...names: readonly string[]): readonly Fault[] =>
  names.flatMap((wanted) => {
    if (wanted === 'lasting') return lastingFaults;
    const fault = allFaults.find(({ name }) => name === wanted);
    if (fault === undefined) throw new Error(`there is no fault "${wanted}"`);
    return fault;
  });

/** One lasting fault takes half of this. */
const longDrillMinutes = 10;

export interface Choice {
  readonly among: readonly Fault[];
  /** No round begins after this time. */
  readonly minutes: number;
  /** The user has named these faults. Otherwise a short drill leaves the lasting ones out. */
  readonly areChosen?: boolean;
}

export const faultsFor = ({ among, minutes, areChosen }: Choice): readonly Fault[] =>
  among.filter(({ lastsAt }) => !lastsAt || areChosen || minutes >= longDrillMinutes);

/**
 * The faults of each round, in the order in which they strike. They come from a shuffled deck, so
 * that a long drill has all of them. Every third round has two.
 */
export function* dealFaults(
  among: readonly Fault[],
  random: Random,
): Generator<readonly Fault[], never> {
  const deck: Fault[] = [];
  const draw = (): Fault => {
    if (deck.length === 0) {
      deck.push(...random.shuffle(among.flatMap((fault) => Array(fault.weight ?? 1).fill(fault))));
    }
    return deck.pop() as Fault;
  };
  for (;;) {
    const [first, second] = [draw(), draw()];
    if (random.happens(0.5) && mayMeet(first, second)) {
      yield [first, second].toSorted((a, b) => rank(a) - rank(b));
    } else {
      yield [first];
      yield [second];
    }
  }
}

const mayMeet = (one: Fault, other: Fault): boolean =>
  one !== other &&
  !one.isAlone &&
  !other.isAlone &&
  !one.lastsAt &&
  !other.lastsAt &&
  !(one.isLast && other.isLast) &&
  !(one.does && other.does && one.does !== other.does) &&
  !(one.destroys && other.destroys);

/** A task begins before the fault that disturbs it. */
const rank = (fault: Fault): number => (tasks.includes(fault) ? 0 : fault.isLast ? 2 : 1);
