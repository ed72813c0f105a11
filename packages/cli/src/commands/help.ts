import { exitCodes, usageError } from '@krillmanager/core';
import type { Command } from 'commander';
import { bashCompletion, zshCompletion } from '../render/completion.ts';
import { manPage } from '../render/man-page.ts';
import type { Output } from '../render/write-text.ts';

/** Commands with a name of their own. main.ts shows their help. */
const ownCommands = ['krillsync', 'open-cluster-ports'];

/** Help for the program, a command or a subcommand: `help config show`. */
export async function helpCommand(program: Command, words: readonly string[]): Promise<number> {
  words.reduce(findSubcommand, program).outputHelp();
  return exitCodes.ok;
}

const completions = new Map([
  ['bash', bashCompletion],
  ['zsh', zshCompletion],
]);

export async function completionCommand(stdout: Output, program: Command, shell: string) {
  const script = completions.get(shell)?.(program);
  if (script === undefined)
    throw usageError(`there is no completion for "${shell}"`, 'choose bash or zsh');
  stdout.write(script);
  return exitCodes.ok;
}

export async function manPageCommand(stdout: Output, program: Command): Promise<number> {
  stdout.write(manPage(program));
  return exitCodes.ok;
}

function findSubcommand(command: Command, word: string): Command {
  const subcommand = command.commands.find((each) => each.name() === word);
  if (subcommand !== undefined) return subcommand;
  const subcommandNames = command.commands.map((each) => each.name());
  const all = command.parent === null ? [...subcommandNames, ...ownCommands] : subcommandNames;
  const hint =
    all.length === 0 ? `see "krillmanager help ${command.name()}"` : `there are ${all.join(', ')}`;
  throw usageError(`there is no command "${word}"`, hint);
}
