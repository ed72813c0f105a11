import { parseArgs } from 'node:util';

/** The run cannot begin. Exit code 2 is for a wrong command line. */
export class Refusal extends Error {
  readonly exitCode: number;

  constructor(what: string, remedy: string, exitCode: 1 | 2) {
    super(`${what}\n  ${remedy}`);
    this.exitCode = exitCode;
  }
}

const scopes = ['since', 'turn', 'ci', 'all', 'full'] as const;

export interface Options {
  readonly scope: 'readme' | (typeof scopes)[number];
  /** The commit of `--since`. */
  readonly since: string;
  readonly named: readonly string[];
  readonly resumes: boolean;
  readonly isDry: boolean;
}

const flag = { type: 'boolean' } as const;
const known = {
  ...{ turn: flag, ci: flag, all: flag, full: flag, resume: flag, 'dry-run': flag },
  since: { type: 'string' },
} as const;

export const wrongUsage = (what: string): Refusal =>
  new Refusal(what, 'see scripts/test --help', 2);

export function parseOptions(args: readonly string[], env: NodeJS.ProcessEnv): Options {
  const { values, positionals: named } = parseOrRefuse(args);
  // In the order of the command line.
  const given = Object.keys(values).flatMap((key) => scopes.filter((scope) => scope === key));
  const chooser = given.find((scope) => scope === 'since' || scope === 'turn');
  if (chooser !== undefined && given.length + named.length > 1) {
    throw wrongUsage(`--${chooser} chooses the suites by itself`);
  }
  const isFull = env['KRILLMANAGER_FULL'] === '1' && chooser === undefined;
  return {
    scope: isFull ? 'full' : (given.at(-1) ?? 'readme'),
    since: values.since ?? '',
    named,
    resumes: values.resume === true,
    isDry: values['dry-run'] === true,
  };
}

function parseOrRefuse(args: readonly string[]) {
  try {
    return parseArgs({ args: [...args], options: known, allowPositionals: true });
  } catch (error) {
    throw wrongUsage((error as Error).message.replace(/\. To specify.*/, ''));
  }
}

/** Only these runs count as proof for a release. */
export const isForRelease = ({ scope }: Options): boolean => ['ci', 'all', 'full'].includes(scope);
