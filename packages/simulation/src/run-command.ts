import { runProgram } from '@krillmanager/cli';
import { type Ip, type KrillSettings, paths, readableToAll, UserError } from '@krillmanager/core';
import type { FakeWorld } from './fake-world.ts';
import { type Conditions, joinSecretFile, simulatedMachine } from './simulated-machine.ts';

/**
 * Runs the real `krillmanager` on a server of the simulated cluster.
 * @param line its arguments, separated by spaces
 * @throws what the command throws
 */
export async function krillmanager(
  world: FakeWorld,
  ip: Ip,
  line: string,
  conditions: Conditions = {},
) {
  const runInstalled = (argv: readonly string[]): Promise<number> =>
    krillmanager(world, ip, argv.join(' '), conditions).then(
      ({ code }) => code,
      (error: unknown) => {
        if (error instanceof UserError && error.cause === undefined) return error.exitCode;
        throw error;
      },
    );
  const { machine, stdout, stderr, close } = simulatedMachine(world, ip, conditions, runInstalled);
  const words = line.split(' ');
  const enrols = words.includes('init') && !/--slave=|--join-secret-file/.test(line);
  if (enrols && !conditions.lacksJoinSecret) words.push(`--join-secret-file=${joinSecretFile}`);
  const code = await runProgram(words, machine).finally(close);
  return {
    code,
    stdout: stdout.text,
    stderr: stderr.text,
    /** With --json: the last line. */
    get json() {
      return JSON.parse(stdout.text.trimEnd().split('\n').at(-1) ?? '');
    },
  };
}

export interface Init extends Conditions {
  readonly krill?: KrillSettings;
  /** More keys of the configuration. */
  readonly more?: object;
  readonly options?: string;
}

export const domains = { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' };

/** Runs `init` with a list of nodes, on the first of them. @returns the number of its steps */
export async function initWith(
  world: FakeWorld,
  [self, ...others]: readonly [Ip, ...Ip[]],
  { krill = { mode: 'own', ca: 'ca' }, more, options = '--yes', ...conditions }: Init = {},
): Promise<number> {
  const configuration = JSON.stringify({ domains, krill, tls: { mode: 'private' }, ...more });
  await world.at(self).local.write(paths.configuration, configuration, readableToAll);
  const line = `--slave-ips=${others.join() || 'none'} init --json ${options}`;
  const { json } = await krillmanager(world, self, line, conditions);
  if (json.servingProblem !== undefined) throw new Error(json.servingProblem);
  return json.steps;
}
