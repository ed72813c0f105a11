import type { Options } from '../given-options.ts';
import { contextOf } from '../run/context.ts';
import { type CommandMachine, openCommandMachine } from '../run/machine.ts';

/** The context of a command on the machine that runs the tests, which is in no cluster. */
export const contextHere = (options: Options = {}, replaced: Partial<CommandMachine> = {}) =>
  contextOf({ ...openCommandMachine(), ...replaced }, options);
