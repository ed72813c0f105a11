import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing } from '@krillmanager/host';
import { isWrittenOnce, recreatedDirectories } from '../layout.ts';

/** A file system may give the same time to changes that follow each other this quickly. */
const sameTimeMs = 1000;

interface Directory {
  /** The directory's fingerprint. Krill writes only by renaming, so each write changes it. Empty: read it again. */
  readonly changed: string;
  readonly directories: readonly string[];
  /** The fingerprint of each file, by its path below the root. Empty for a file that Krill never changes. */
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
  let previousScan: ReadonlyMap<string, Directory> = new Map();
  return async () => {
    const currentScan = new Map<string, Directory>();
    const visit = async (path: string): Promise<void> => {
      const directory = await scanDirectory(data, path, previousScan.get(path), skipped);
      if (directory === null) return;
      currentScan.set(path, directory);
      await Promise.all(directory.directories.map(visit));
    };
    await visit('');
    const previous = new Map([...previousScan.values()].flatMap(({ files }) => [...files]));
    const currentFiles = [...currentScan.values()].flatMap(({ files }) => [...files]);
    previousScan = currentScan;
    return {
      files: currentFiles.map(([path]) => path),
      changed: currentFiles
        .filter(([path, mark]) => previous.get(path) !== mark)
        .map(([path]) => path),
    };
  };
}

async function scanDirectory(
  data: string,
  path: string,
  previous: Directory | undefined,
  skipped: ReadonlySet<string>,
): Promise<Directory | null> {
  const directoryStamp = await stampOf(join(data, path));
  if (directoryStamp === null) return null;
  if (previous?.changed === directoryStamp.mark) return previous;
  const entries = await orWhenMissing([], readdir(join(data, path), { withFileTypes: true }));
  const stateEntries = entries.filter(
    ({ name }) => path !== '' || !recreatedDirectories.includes(name),
  );
  const files = await Promise.all(
    stateEntries
      .filter((entry) => entry.isFile() && !skipped.has(`${path}/${entry.name}`))
      .map(async ({ name }) => {
        const file = join(path, name);
        if (isWrittenOnce(name)) return [[file, '']] as const;
        const stamp = await stampOf(join(data, file));
        return stamp === null ? [] : ([[file, stamp.mark]] as const);
      }),
  );
  return {
    // An entry may change in the same moment after this scan. Then the next scan reads it again.
    changed: Date.now() - directoryStamp.changedMs > sameTimeMs ? directoryStamp.mark : '',
    directories: stateEntries
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(path, name)),
    files: new Map(files.flat()),
  };
}

/** `mark` is a fingerprint that changes when the file or directory does. Null if the path is missing. */
async function stampOf(path: string) {
  const stats = await orWhenMissing(null, stat(path, { bigint: true }));
  if (stats === null) return null;
  const { ino, size, mtimeNs, ctimeNs, ctimeMs } = stats;
  return { mark: [ino, size, mtimeNs, ctimeNs].join(' '), changedMs: Number(ctimeMs) };
}
