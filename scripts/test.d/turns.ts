import { isInReadme, type Suite } from './suites.ts';

const minutesPerTurn = 11;

/**
 * Divides the suites beyond the README's into groups of about ten minutes. The last turn has `unit`,
 * of which the README's command runs only a sample. Suites with a VM take too long for a turn.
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
  return [...turns, suites.filter(({ name }) => name === 'unit')];
}

export const sumOfMinutes = (suites: readonly Suite[]): number =>
  suites.reduce((sum, { minutes }) => sum + minutes, 0);

/** The seed of the drill, of `ca-life`, and of the crash points in `unit`. */
export const seedOf = (commit: string): number => Number.parseInt(commit.slice(0, 6), 16);
