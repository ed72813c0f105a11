import { join } from 'node:path';
import type { Listing } from '@krillmanager/core';
import { hashFile } from '@krillmanager/host';
import { layout } from '../layout.ts';

/** Krill replaces these every day, and a restore edits some of them in place. */
const alwaysCopied = [layout.caObjects, layout.repository, layout.tasks];

/**
 * Most of a backup is keys and history, which the volume still has. Both directories can share such a file,
 * because Krill never writes to an existing one.
 * @param current the files of Krill's data that are equal on all bricks. So no corrupt one is taken over
 */
export async function findUnchanged(
  data: string,
  files: readonly string[],
  current: Listing,
): Promise<Listing> {
  const unchanged = new Map<string, string>();
  for (const file of files) {
    const entry = current.get(file);
    if (entry === undefined || alwaysCopied.some((directory) => file.startsWith(`${directory}/`)))
      continue;
    if (entry.endsWith(` ${await hashFile(join(data, file))}`)) unchanged.set(file, entry);
  }
  return unchanged;
}
