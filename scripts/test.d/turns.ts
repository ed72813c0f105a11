import { isInReadme, type Suite } from './suites.ts';

const minutesPerTurn = 11;

/**
 * Divides the suites beyond the README's into groups of about ten minutes. Those with a VM take too
 * long, and only run for a release.
 */
export function turnsOf(suites: readonly Suite[]): readonly (readonly Suite[])[] {
  const others = suites.filter(
    (suite) => suite.file !== null && !isInReadme(suite) && !suite.needs.includes('vm'),
  );
  const turns: Suite[][] = [];
  for (const suite of others.toSorted((a, b) => b.minutes - a.minutes)) {
    const roomy = turns.find((turn) => sumOfMinutes([...turn, suite]) <= minutesPerTurn);
    if (roomy === undefined) turns.push([suite]);
    else roomy.push(suite);
  }
  return turns;
}

export const sumOfMinutes = (suites: readonly Suite[]): number =>
  suites.reduce((sum, { minutes }) => sum + minutes, 0);

/** The seed of the drill, of `ca-life`, and of the crash points in `unit`. */
export const seedOf = (commit: string): number => Number.parseInt(commit.slice(0, 6), 16);
