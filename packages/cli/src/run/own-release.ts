import { dirname } from 'node:path';
import type { CommandMachine } from './machine.ts';

/** The release of this executable. It may be unpacked, but not installed yet. */
export const ownRelease = (machine: CommandMachine) =>
  machine.release(dirname(process.execPath)).catch(() => machine.release());
