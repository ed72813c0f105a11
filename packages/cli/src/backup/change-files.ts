import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';

/** Changes the files of a directory. Each must fit into a string: 512 MiB at most. */
export async function changeFiles(
  directory: string,
  by: (text: string, name: string) => string | Promise<string>,
): Promise<void> {
  for (const name of await orWhenMissing([], readdir(directory))) {
    const file = join(directory, name);
    const before = await readFile(file, 'latin1');
    const after = await by(before, name);
    if (after === before) continue;
    await writeFile(file, after, 'latin1');
  }
}
