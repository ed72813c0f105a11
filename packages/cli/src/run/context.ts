import { requireReadable } from '@krillmanager/plan';
import type { Options } from '../given-options.ts';
import { type Dialogue, dialogueOf } from './dialogue.ts';
import type { CommandMachine } from './machine.ts';

export interface Context extends Dialogue {
  readonly machine: CommandMachine;
}

export const contextOf = (machine: CommandMachine, options: Options): Context => ({
  machine: requireReadable(machine),
  ...dialogueOf(machine, options),
});
