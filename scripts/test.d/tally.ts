import { readFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';

export interface Tally {
  readonly passed: number;
  readonly failures: readonly string[];
  readonly skipped: readonly string[];
}

export const nothing: Tally = { passed: 0, failures: [], skipped: [] };

export const addUp = (tallies: readonly Tally[]): Tally => ({
  passed: tallies.reduce((sum, { passed }) => sum + passed, 0),
  failures: tallies.flatMap(({ failures }) => failures),
  skipped: tallies.flatMap(({ skipped }) => skipped),
});

/** What Jest's `--json` has for one test file. */
interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly message?: string;
  readonly assertionResults: readonly {
    readonly fullName: string;
    readonly status: string;
    readonly failureMessages?: readonly string[];
  }[];
}

/** Reads Jest's results. A suite that has proven nothing has failed. */
export function readTally(suite: string, file: string): Tally {
  const results = readResults(file);
  const tally = addUp(results.map((result) => tallyOf(suite, result)));
  if (tally.passed + tally.failures.length > 0) return tally;
  const why = results.length === 0 ? 'Jest has exited without results' : 'no test has run';
  return { ...tally, failures: [`${suite}: ${why}`] };
}

function readResults(file: string): readonly FileResult[] {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).testResults;
  } catch {
    return [];
  }
}

function tallyOf(suite: string, { name, status, message, assertionResults }: FileResult): Tally {
  const having = (wanted: RegExp) => assertionResults.filter((test) => wanted.test(test.status));
  const line = (what: string, why = ''): string =>
    `${suite}: ${what}: ${stripVTControlCharacters(why).replaceAll(/\s+/g, ' ').slice(0, 800)}`;
  const failures = having(/failed/).map((test) => line(test.fullName, test.failureMessages?.[0]));
  return {
    passed: having(/passed/).length,
    // A file can fail without a failed test, e.g. if it cannot be loaded.
    failures: status === 'failed' && failures.length === 0 ? [line(name, message)] : failures,
    skipped: having(/pending|skipped|todo/).map(({ fullName }) => `${suite}: ${fullName}`),
  };
}

/** The end of a long output names all that a reader must know. */
export const report = ({ passed, failures, skipped }: Tally): string =>
  [
    ...skipped.map((line) => `! skipped: ${line}`),
    ...failures.map((line) => `✗ ${line}`),
    `${passed} passed, ${failures.length} failed`,
  ].join('\n');
