import type { Role } from '@krillmanager/core';
import type { Command, Option } from 'commander';
import type { Context } from '../run/context.ts';

export type Run = (context: Context, ...words: string[]) => Promise<number>;

/** Adds a command that is run with the options before and after it. Its modules are loaded only then. */
export type Add = (
  parent: Command,
  name: string,
  roles: readonly Role[],
  options: readonly Option[],
  load: () => Promise<Run>,
) => Command;
