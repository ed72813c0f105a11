import { disagreements } from './disagreements.ts';
import { type Fault, faults } from './faults.ts';
import type { Random } from './random.ts';
import { reverts } from './reverts.ts';
import { tasks } from './tasks.ts';

export const allFaults: readonly Fault[] = [...faults, ...tasks, ...disagreements, ...reverts];

export const faultsNamed = (...names: readonly string[]): readonly Fault[] =>
  names.map((wanted) => {
    const fault = allFaults.find(({ name }) => name === wanted);
    if (fault === undefined) throw new Error(`there is no fault "${wanted}"`);
    return fault;
  });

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
  !(one.isLast && other.isLast) &&
  !(one.does && other.does && one.does !== other.does) &&
  !(one.destroys && other.destroys);

/** A task begins before the fault that disturbs it. */
const rank = (fault: Fault): number => (tasks.includes(fault) ? 0 : fault.isLast ? 2 : 1);
