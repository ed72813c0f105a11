import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The paths of all files below a directory, relative to it and sorted. Links are left out. */
export async function filesBelow(directory: string): Promise<readonly string[]> {
  const files: string[] = [];
  // The option `recursive` of readdir would follow a link out of the directory.
  async function collect(path: string): Promise<void> {
    for (const entry of await readdir(join(directory, path), { withFileTypes: true })) {
      if (entry.isDirectory()) await collect(join(path, entry.name));
      else if (entry.isFile()) files.push(join(path, entry.name));
    }
  }
  await collect('');
  return files.toSorted();
}
