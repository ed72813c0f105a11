/**
 * Reads a CA from this node's brick, which is many times quicker than the volume.
 *
 * Invariant: the result is that of the volume. A CA's state follows from its commands, and Krill
 * never changes a stored one. So the brick counts only if it has the same commands as the volume.
 */
import { join } from 'node:path';
import { readText } from '@krillmanager/host';
import { layout } from './layout.ts';
import { listCommands } from './stored-json.ts';

export interface DataWithCopy {
  /** Krill's data directory. */
  readonly data: string;
  /** The same in a brick, which may lack changes. */
  readonly copy?: string;
}

export async function readPreferringCopy<T>(
  { data, copy = data }: DataWithCopy,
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

/** After a restore, or for a new CA of the same name, only the content of a command differs. */
async function hasSameCommands(data: string, copy: string, ca: string): Promise<boolean> {
  const fingerprint = async (directory: string): Promise<string> => {
    const files = (await listCommands(directory, join(layout.cas, ca))).map(({ file }) => file);
    return [...files, await readText(join(directory, files.at(-1) ?? ''))].join();
  };
  const [wanted, found] = await Promise.all([fingerprint(data), fingerprint(copy)]);
  return wanted === found;
}
