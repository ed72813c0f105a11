import { exitCodes, usageError } from '@krillmanager/core';
import type { Command } from 'commander';

/** Commands with a name of their own. main.ts shows their help. */
const ownCommands = ['krillsync', 'open-cluster-ports'];

/** Help for the program, a command or a subcommand: `help config show`. */
export async function helpCommand(program: Command, words: readonly string[]): Promise<number> {
  words.reduce(below, program).outputHelp();
  return exitCodes.ok;
}

function below(command: Command, word: string): Command {
  const found = command.commands.find((each) => each.name() === word);
  if (found !== undefined) return found;
  const known = command.commands.map((each) => each.name());
  const all = command.parent === null ? [...known, ...ownCommands] : known;
  const otherwise =
    all.length === 0 ? `see "krillmanager help ${command.name()}"` : `there are ${all.join(', ')}`;
  throw usageError(`there is no command "${word}"`, otherwise);
}
