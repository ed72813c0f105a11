/**
 * Reads a CA from this node's brick, which is many times quicker than the volume.
 *
 * Invariant: the result is that of the volume. A CA's state follows from its commands, and Krill
 * never changes a stored one. So the brick counts only if it has the same commands as the volume.
 */
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from './layout.ts';
import { commandPath, listCommands, readCommandHead } from './stored-json.ts';

export interface DataWithBrick {
  /** Krill's data directory. */
  readonly data: string;
  /** The same directory in this node's GlusterFS brick, which may lack recent changes. */
  readonly copy?: string;
}

export async function readPreferringBrick<T>(
  { data, copy = data }: DataWithBrick,
  ca: string,
  read: (directory: string) => Promise<T>,
): Promise<T> {
  try {
    if (copy !== data && (await hasSameCommands(data, copy, ca))) return await read(copy);
  } catch {
    // The brick lacks the CA, or has a damaged file. If the volume does too, its error counts.
  }
  return read(data);
}

/**
 * Krill numbers its commands without gaps. So the volume need not be listed: it is enough that it ends
 * with the same command. After a restore, or for a new CA of that name, that command has another time.
 */
async function hasSameCommands(data: string, copy: string, ca: string): Promise<boolean> {
  const directory = join(layout.cas, ca);
  const commands = await listCommands(copy, directory);
  const last = commands.at(-1);
  if (last?.number !== commands.length - 1) return false;
  const next = join(data, commandPath(directory, commands.length));
  if ((await orWhenMissing(null, stat(next))) !== null) return false;
  return readCommandHead(join(data, last.file)) === readCommandHead(join(copy, last.file));
}
