import { copyFileSync, linkSync, statSync } from 'node:fs';
import { chmod, chown, lstat, mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { KrillData, Listing, SharedFiles } from '@krillmanager/core';
import { allEnded, type FileAccess } from '@krillmanager/core';
import {
  confinedFiles,
  copyDurably,
  filesBelow,
  hashFile,
  orWhenMissing,
} from '@krillmanager/host';
import { isRestored, isWrittenOnce, layout } from '../layout.ts';

/** Copying a file takes about 15 round trips to the bricks. `restore` runs with one libuv thread for each copy. */
const filesAtATime = 32;

export type Owner = Omit<FileAccess, 'mode'>;

/**
 * Copies data of a Krill to a directory on the volume. A failure leaves nothing.
 * @param to a path through which no symbolic link is followed, because the running Krill could plant one
 */
export async function putData(
  data: string,
  to: string,
  owner: Owner,
  progress: Parameters<KrillData['stage']>[2],
  shared: SharedFiles = nothingShared,
): Promise<void> {
  const remove = async (): Promise<void> => {
    if ((await orWhenMissing(null, lstat(to))) === null) return;
    await shared.unlink();
    await confinedFiles(dirname(to)).remove(basename(to));
  };
  await remove();
  try {
    const files = await filesToRestore(data);
    progress(0, files.length, 'comparing');
    // If the bricks cannot be listed or linked, all files are copied.
    const [current] = await Promise.all([
      shared.list().catch((): Listing => new Map()),
      makeDirectories(files, to, owner),
    ]);
    const unchanged = await findUnchanged(data, files, current);
    if (unchanged.size > 0) progress(0, unchanged.size, 'linking');
    const linked =
      unchanged.size === 0
        ? new Set()
        : await shared.link(unchanged).catch(async () => {
            await shared.unlink();
            return new Set();
          });
    let done = linked.size;
    const copies = spreadOverDirectories(files.filter((file) => !linked.has(file)));
    await inParallel(copies, async (file) => {
      await copyDurably(join(data, file), join(to, file), { ...owner, mode: 0o600 });
      done += 1;
      progress(done, files.length);
    });
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Krill replaces these every day, and a restore edits some of them in place. */
const alwaysCopied = [layout.caObjects, layout.repository, layout.tasks];

/**
 * Most of a backup is keys and history, which the volume still has. Both directories can share such a file,
 * because Krill never writes to an existing one.
 * @param current the files of Krill's data that are equal on all bricks. So no corrupt one is taken over
 */
async function findUnchanged(data: string, files: readonly string[], current: Listing) {
  const unchanged = new Map<string, string>();
  for (const file of files) {
    const entry = current.get(file);
    if (entry === undefined || alwaysCopied.some((directory) => file.startsWith(`${directory}/`)))
      continue;
    if (entry.endsWith(` ${await hashFile(join(data, file))}`)) unchanged.set(file, entry);
  }
  return unchanged;
}

const nothingShared: SharedFiles = {
  list: async () => new Map(),
  link: async () => new Set(),
  unlink: async () => undefined,
};

/** Even the smallest file takes a block of the disk. */
const blockBytes = 4096;

/** What `putData` takes on a disk. */
export async function bytesToRestore(data: string): Promise<number> {
  let bytes = 0;
  for (const file of await filesToRestore(data)) {
    bytes += Math.max(blockBytes, statSync(join(data, file)).size);
  }
  return bytes;
}

/** Copies the data to restore to a local directory. Running tasks are left out: only the supervisor requeues them. */
export async function copyForTrial(data: string, to: string): Promise<void> {
  const files = (await filesToRestore(data)).filter(
    (file) => !file.startsWith(layout.runningTasks),
  );
  for (const directory of new Set(files.map(dirname)))
    await mkdir(join(to, directory), { recursive: true });
  for (const file of files)
    (isWrittenOnce(basename(file)) ? linkSync : copyFileSync)(join(data, file), join(to, file));
}

const filesToRestore = async (data: string) => (await filesBelow(data)).filter(isRestored);

async function inParallel(items: readonly string[], work: (item: string) => Promise<void>) {
  // If one loop fails, it ends the generator for all.
  const queue = (function* () {
    yield* items;
  })();
  const loop = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  // After a failure the caller removes the directory, so no work may still be under way.
  await allEnded(Array.from({ length: filesAtATime }, loop));
}

/**
 * The kernel makes the files of a directory one after the other. So each directory's files are spread
 * over the whole copy, and the largest one is busy from the beginning to the end.
 */
export function spreadOverDirectories(files: readonly string[]): readonly string[] {
  return [...Map.groupBy(files, dirname).values()]
    .flatMap((names) => names.map((file, at) => ({ file, share: at / names.length })))
    .toSorted((a, b) => a.share - b.share)
    .map(({ file }) => file);
}

async function makeDirectories(
  files: readonly string[],
  root: string,
  owner: Owner,
): Promise<void> {
  await makeDirectory(root, owner);
  // krillsync runs as another user. It must reach the repository and nothing else.
  await chmod(root, 0o711);
  const creations = new Map([['.', Promise.resolve()]]);
  const ensureDirectory = (directory: string): Promise<void> =>
    creations.getOrInsertComputed(directory, async () => {
      await ensureDirectory(dirname(directory));
      await makeDirectory(join(root, directory), owner);
    });
  await inParallel([...new Set(files.map(dirname))], ensureDirectory);
}

async function makeDirectory(path: string, { uid, gid }: Owner): Promise<void> {
  await mkdir(path, 0o700);
  await chown(path, uid, gid);
}
