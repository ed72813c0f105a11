import { dirname } from 'node:path';
import type { CommandMachine } from './machine.ts';

/** The release of this executable. It may be unpacked, but not installed yet. */
export const ownRelease = (machine: Pick<CommandMachine, 'release'>) =>
  machine.release(dirname(process.execPath)).catch(() => machine.release());
