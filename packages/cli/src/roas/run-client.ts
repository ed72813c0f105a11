/**
 * The program that npm installs: `roas`, `aspas` and `pipeline` with --server. It runs from its sources, so each
 * module that it imports costs time at every start, and a dependency in the workspace's package.json.
 */
import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCodes } from '@krillmanager/core';
import { Command, CommanderError } from 'commander';
import { dryRun, json, noInput, unneededYes, yes } from '../common-options.ts';
import { givenOptions, nameOf, takeValuesOnce } from '../given-options.ts';
import { onClosedOutput } from '../hang-up.ts';
import { examplesOf } from '../render/examples.ts';
import { asksForJson, reportError } from '../render/report-error.ts';
import { allWritten } from '../render/write-text.ts';
import { dialogueOf } from '../run/dialogue.ts';
import { explainUsage } from '../usage-error.ts';
import { addRoaCommands } from './add-commands.ts';
import type { RoaContext } from './context.ts';

const { stdout, stderr, env: environment } = process;

const thisMachine: Omit<RoaContext, keyof ReturnType<typeof dialogueOf>> = {
  stderr,
  environment,
  clock: { now: Date.now, sleep: (ms) => sleep(ms) },
  resolve: async (name) => (await lookup(name, { all: true })).map(({ address }) => address),
  node: null,
};

/** @returns the exit code, once all output is written */
export async function runClient(argv: readonly string[]): Promise<number> {
  // A change goes on without its reader.
  onClosedOutput(() => {});
  let code: number = exitCodes.ok;
  const program = new Command('krillmanager')
    .description(
      'The client for ROAs and ASPAs. On a server, "krillmanager init" offers to build the whole release.',
    )
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .configureOutput({ outputError: () => {} })
    .exitOverride();
  for (const option of [dryRun, yes, noInput, json]) program.addOption(option);
  addRoaCommands(program, (parent, name, options, load) => {
    const command = parent.command(name);
    for (const option of options.includes(yes) ? options : [...options, unneededYes])
      command.addOption(option);
    takeValuesOnce(command);
    return command.addHelpText('after', examplesOf(nameOf(command))).action(async () => {
      const context = { ...thisMachine, ...dialogueOf(process, givenOptions(command)) };
      code = await (await load())(context, ...command.args);
    });
  });
  await program.parseAsync(argv, { from: 'user' }).catch(async (error: unknown) => {
    await allWritten();
    const isCommanders = error instanceof CommanderError;
    // Commander throws for requested help too, which is no error.
    if (isCommanders && error.exitCode === 0) return;
    const cause = isCommanders ? explainUsage(error, program, argv) : error;
    code = reportError(cause, { stderr, ...(asksForJson(argv) && { json: stdout }) });
  });
  await allWritten();
  return code;
}
