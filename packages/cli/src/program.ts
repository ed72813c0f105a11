/** Parses the command line. It imports no command and no adapter, so that help and a usage error come at once. */
import { allRoles, exitCodes } from '@krillmanager/core';
import { Command, CommanderError, type Option } from 'commander';
import { completionCommand, helpCommand, manPageCommand } from './commands/help.ts';
import { versionCommand } from './commands/version.ts';
import { json, unneededYes, yes } from './common-options.ts';
import type { Add } from './definitions/add-command.ts';
import { addConfig } from './definitions/config.ts';
import { addEvents } from './definitions/events.ts';
import { clusterOptions, initOptions } from './definitions/init-options.ts';
import { addProbe } from './definitions/probe.ts';
import { addCommands } from './definitions/single-commands.ts';
import { addUsers } from './definitions/users.ts';
import { givenOptions, nameOf, spellSlave, takeValuesOnce } from './given-options.ts';
import { examples, examplesOf } from './render/examples.ts';
import { groupHelp } from './render/group-help.ts';
import { asksForJson } from './render/report-error.ts';
import { risksOf } from './render/risks.ts';
import { addRoaCommands } from './roas/add-commands.ts';
import type { CommandMachine } from './run/machine.ts';
import { explainUsage } from './usage-error.ts';

/** A server whose adapters are not loaded yet. */
interface UnopenedMachine extends Pick<CommandMachine, 'stdout' | 'stderr' | 'release'> {
  readonly open: () => Promise<CommandMachine>;
}

/** @returns the exit code. @throws UserError (usage) for unknown arguments */
export async function runProgram(
  argv: readonly string[],
  machine: CommandMachine | UnopenedMachine,
): Promise<number> {
  const program = new Command('krillmanager')
    .description('Runs Krill, NGINX and rsyncd as one RPKI publication service on a cluster')
    .enablePositionalOptions()
    .helpCommand(false)
    .showSuggestionAfterError()
    // The error is reported by main.ts, like all others.
    .configureOutput({
      outputError: () => {},
      writeOut: (text) => machine.stdout.write(text),
      getOutHelpWidth: () => machine.stdout.columns ?? 80,
      writeErr: (text) => machine.stderr.write(text),
    })
    .exitOverride()
    .addHelpText('after', examples);
  for (const option of clusterOptions) program.addOption(option);
  let code: number = exitCodes.ok;
  const addPlain = (
    parent: Command,
    name: string,
    options: readonly Option[],
    run: (command: Command) => Promise<number>,
  ) => {
    const command = parent.command(name);
    for (const option of options) command.addOption(option);
    // `krillc` and `help` have no options, and take --yes only before their names.
    if (options.length > 0 && !options.includes(yes)) command.addOption(unneededYes);
    return command.action(async () => {
      code = await run(command);
    });
  };
  const add: Add = (parent, name, roles, options, load) =>
    addPlain(parent, name, options, async (command) => {
      const { runOnMachine } = await import('./run/run-on-machine.ts');
      const opened = 'open' in machine ? await machine.open() : machine;
      return runOnMachine(opened, { command, argv, roles, run: await load() });
    });
  addCommands(program, add);
  addEvents(program, add);
  addProbe(program, add);
  addConfig(program, add);
  addRoas(program, add);
  addUsers(program, add);
  // It checks the role itself, because `config user` needs no Krill.
  add(
    program,
    'krillc',
    allRoles,
    [],
    async () => (await import('./krillc/krillc-command.ts')).krillcCommand,
  )
    .description("Krill's own command line, connected to the Krill of this cluster")
    .passThroughOptions()
    .allowUnknownOption()
    .helpOption(false)
    .argument('[arguments...]');
  addPlain(program, 'help', [], ({ args }) => helpCommand(program, args))
    .description('this help, or that of one command')
    .argument('[command...]');
  addPlain(program, 'version', [json], (command) =>
    versionCommand(machine, givenOptions(command)),
  ).description('versions of Krill Manager and of Krill');
  addPlain(program, 'completion', [], ({ args: [shell = ''] }) =>
    completionCommand(machine.stdout, program, shell),
  )
    .description('print the script that completes commands and options in a shell')
    .argument('<shell>', 'bash, zsh');
  addPlain(program, 'man-page', [], () => manPageCommand(machine.stdout, program)).description(
    'print the man page of all commands, as roff',
  );
  program.option('--version', 'print the version').on('option:version', () => {
    throw new CommanderError(0, 'krillmanager.version', '');
  });
  for (const command of program.commands.flatMap((each) => [each, ...each.commands])) {
    command.addHelpText('after', risksOf(command.name()));
    command.addHelpText('after', examplesOf(nameOf(command)) || examplesOf(command.name()));
    takeValuesOnce(command);
  }
  takeValuesOnce(program);
  groupHelp(program, initOptions);
  return parse(program, argv, machine, () => code);
}

function addRoas(program: Command, add: Add): void {
  // With --server, they work on any machine. So they check the role themselves.
  addRoaCommands(program, (parent, name, options, load) =>
    add(parent, name, allRoles, options, async () => {
      const [run, { roaContextOf }] = [await load(), await import('./roas/node-access.ts')];
      return (context, ...words) => run(roaContextOf(context), ...words);
    }),
  );
}

async function parse(
  program: Command,
  argv: readonly string[],
  machine: CommandMachine | UnopenedMachine,
  code: () => number,
) {
  try {
    await program.parseAsync(spellSlave(argv), { from: 'user' });
    return code();
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.code === 'krillmanager.version') {
      return versionCommand(machine, { json: asksForJson(argv) });
    }
    // Commander throws for requested help too, which is no error.
    if (error.exitCode === 0) return exitCodes.ok;
    throw explainUsage(error, program, argv);
  }
}
