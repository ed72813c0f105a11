import { readdir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { rethrowAs, UserError } from '@krillmanager/core';

/** What a plain Krill has in an archive or a directory. */
interface KrillFiles {
  readonly data: string;
  /** Its krill.conf; null if there is none. */
  readonly configuration: string | null;
}

/** Deep enough for a Docker volume by its full path. */
const maxDepth = 8;
/** A search through a whole disk would take minutes. */
const maxDirectories = 20_000;

/** @throws UserError unless exactly one directory has CAs or a repository */
export async function findData(content: string, file: string): Promise<KrillFiles> {
  const [directories, configurations] = [[], []] as [string[], string[]];
  const hint =
    'name an archive of "krillmanager backup", or the data directory of a Krill or a tar archive of it';
  let searchedCount = 0;
  const search = async (directory: string, depth: number): Promise<void> => {
    searchedCount += 1;
    if (searchedCount > maxDirectories)
      throw new UserError(`${file} has too many directories to search for Krill's data`, { hint });
    const entries = await readdir(directory, { withFileTypes: true }).catch(
      rethrowAs(`cannot search ${file}`, hint),
    );
    const subdirectories = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
    if (entries.some((entry) => entry.isFile() && entry.name === 'krill.conf')) {
      configurations.push(join(directory, 'krill.conf'));
    }
    // Krill keeps former and half-converted data inside its own directory.
    if (subdirectories.some((name) => ['cas', 'pubd'].includes(name))) directories.push(directory);
    else if (depth < maxDepth)
      for (const name of subdirectories) await search(join(directory, name), depth + 1);
  };
  await search(content, 0);
  const requireOne = (found: readonly string[], what: string, remedy: string): void => {
    const names = found.map((path) => relative(content, path)).toSorted();
    if (names.length < 2) return;
    throw new UserError(`${file} contains several ${what}: ${names.join(', ')}`, { hint: remedy });
  };
  requireOne(
    directories,
    'data directories',
    'pack only the one that krill.conf names as data_dir',
  );
  const [data] = directories;
  if (data === undefined) throw new UserError(`${file} contains no data of a Krill`, { hint });
  requireOne(configurations, 'files krill.conf', 'pack only the one that Krill has used');
  return { data, configuration: configurations[0] ?? null };
}
