import type { Role } from '@krillmanager/core';
import type { Command } from 'commander';
import type { Run } from '../definitions/add-command.ts';
import { withEvents } from '../events/record-command.ts';
import { givenOptions, nameOf } from '../given-options.ts';
import { withTicker } from '../render/ticker.ts';
import { type Context, contextOf } from './context.ts';
import type { CommandMachine } from './machine.ts';
import { requireRole } from './require-role.ts';

/** Commands without the "working …" line. They answer at once, or use the terminal for a prompt, a child or a view. */
const withoutTicker =
  /^(explain|config .*|init|edit|upgrade|stop|users add|krillc|status|logs|probe|(roas|aspas|pipeline) .*)$/;

interface ParsedCommand {
  readonly command: Command;
  readonly argv: readonly string[];
  readonly roles: readonly Role[];
  readonly run: Run;
}

/** Checks the server's role, and runs the command with its events and its ticker. */
export function runOnMachine(
  machine: CommandMachine,
  { command, argv, roles, run }: ParsedCommand,
): Promise<number> {
  const name = nameOf(command);
  requireRole(machine, roles, name);
  const context = contextOf(machine, givenOptions(command));
  const runRecorded = (given: Context) =>
    withEvents(given, name, argv, () => run(given, ...command.args));
  const hasTicker = !context.options.follow && !withoutTicker.test(name);
  return hasTicker ? withTicker(context, runRecorded) : runRecorded(context);
}
