import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { isWrittenOnce, madeAgain } from '../layout.ts';

/** A file system may give the same time to changes that follow each other this quickly. */
const sameTimeMs = 1000;

interface Directory {
  /** When an entry was last added, replaced or removed. Krill writes only by renaming. */
  readonly changed: string;
  readonly directories: readonly string[];
  /** By path below the root: what distinguishes this file from a later one with its name. */
  readonly files: ReadonlyMap<string, string>;
}

export interface Scan {
  /** All files, by path below the root. */
  readonly files: readonly string[];
  /** Those that are new or replaced since the last scan. */
  readonly changed: readonly string[];
}

/**
 * Finds the files of Krill's data that changed between two scans. After the first scan, it reads
 * only the directories that changed.
 */
export function changedFiles(
  data: string,
  skipped: ReadonlySet<string> = new Set(),
): () => Promise<Scan> {
  let seen: ReadonlyMap<string, Directory> = new Map();
  return async () => {
    const now = new Map<string, Directory>();
    const visit = async (path: string): Promise<void> => {
      const found = await scanDirectory(data, path, seen.get(path), skipped);
      if (found === null) return;
      now.set(path, found);
      await Promise.all(found.directories.map(visit));
    };
    await visit('');
    const before = new Map([...seen.values()].flatMap(({ files }) => [...files]));
    const after = [...now.values()].flatMap(({ files }) => [...files]);
    seen = now;
    return {
      files: after.map(([path]) => path),
      changed: after.filter(([path, mark]) => before.get(path) !== mark).map(([path]) => path),
    };
  };
}

async function scanDirectory(
  data: string,
  path: string,
  before: Directory | undefined,
  skipped: ReadonlySet<string>,
): Promise<Directory | null> {
  const itself = await markOf(join(data, path));
  if (itself === null) return null;
  if (before?.changed === itself.mark) return before;
  const entries = await orWhenMissing([], readdir(join(data, path), { withFileTypes: true }));
  const wanted = entries.filter(({ name }) => path !== '' || !madeAgain.includes(name));
  const files = await Promise.all(
    wanted
      .filter((entry) => entry.isFile() && !skipped.has(`${path}/${entry.name}`))
      .map(async ({ name }) => {
        const file = join(path, name);
        if (isWrittenOnce(name)) return [[file, '']] as const;
        const found = await markOf(join(data, file));
        return found === null ? [] : ([[file, found.mark]] as const);
      }),
  );
  return {
    // An entry may change in the same moment after this scan. Then the next scan reads it again.
    changed: Date.now() - itself.changedMs > sameTimeMs ? itself.mark : '',
    directories: wanted.filter((entry) => entry.isDirectory()).map(({ name }) => join(path, name)),
    files: new Map(files.flat()),
  };
}

async function markOf(path: string) {
  const found = await orWhenMissing(null, stat(path, { bigint: true }));
  if (found === null) return null;
  const { ino, size, mtimeNs, ctimeNs, ctimeMs } = found;
  return { mark: [ino, size, mtimeNs, ctimeNs].join(' '), changedMs: Number(ctimeMs) };
}
