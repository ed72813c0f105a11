import { requireReadable } from '@krillmanager/plan';
import type { Options } from '../given-options.ts';
import { confirm, type SevereAct } from './confirm.ts';
import type { CommandMachine } from './machine.ts';

/** What every command is given. */
export interface Context {
  readonly machine: CommandMachine;
  readonly options: Options;
  /** A line for people, on standard error. */
  readonly say: (line: string) => void;
  /** The result, on standard output: one JSON object for programs, or text for people. */
  readonly print: (result: unknown, text: string) => void;
  /** @throws UserError (exit 3) unless the operator agrees */
  readonly confirm: (act: SevereAct) => Promise<void>;
}

export const contextOf = (machine: CommandMachine, options: Options): Context => ({
  machine: requireReadable(machine),
  options,
  say: (line) => void machine.stderr.write(`${line}\n`),
  print: (result, text) =>
    void machine.stdout.write(options.json ? `${JSON.stringify(result)}\n` : text),
  confirm: (act) => confirm(act, options, machine.stderr),
});
