import { chmod, chown, copyFile, mkdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { allEnded } from '@krillmanager/core';
import { confinedFiles, copyDurably, filesBelow } from '@krillmanager/host';
import { isRestored, layout } from '../layout.ts';
import type { LinkUnchanged } from './link-unchanged.ts';

/** Each file waits for about 15 round trips. cli/src/main.ts gives `restore` as many threads. */
const filesAtATime = 32;

export interface Owner {
  readonly uid: number;
  readonly gid: number;
}

type Progress = (done: number, of: number) => void;

/**
 * Copies data of a Krill to a directory on the volume. A failure leaves nothing.
 * @param progress gets the number of copied files
 */
export async function putData(
  data: string,
  to: string,
  owner: Owner,
  progress: Progress,
  link: LinkUnchanged = async () => false,
): Promise<void> {
  const remove = () => confinedFiles(dirname(to)).remove(basename(to));
  await remove();
  await copyFiles(data, to, owner, progress, link).catch(async (error: unknown) => {
    await remove();
    throw error;
  });
}

/** Even the smallest file takes a block of the disk. */
const blockBytes = 4096;

/** What `putData` takes on a disk. */
export async function bytesToRestore(data: string): Promise<number> {
  let bytes = 0;
  for (const file of await filesToRestore(data)) {
    bytes += Math.max(blockBytes, (await stat(join(data, file))).size);
  }
  return bytes;
}

/** What Krill would get, on this server's disk. The supervisor would take up its running tasks. */
export async function copyForTrial(data: string, to: string): Promise<void> {
  for (const file of await filesToRestore(data)) {
    if (file.startsWith(layout.runningTasks)) continue;
    await mkdir(dirname(join(to, file)), { recursive: true });
    await copyFile(join(data, file), join(to, file));
  }
}

const filesToRestore = async (data: string) => (await filesBelow(data)).filter(isRestored);

async function copyFiles(
  data: string,
  to: string,
  owner: Owner,
  progress: Progress,
  link: LinkUnchanged,
) {
  const files = await filesToRestore(data);
  // krillsync runs as another user. It must reach the repository and nothing else.
  await makeDirectory(to, owner);
  await chmod(to, 0o711);
  const haveDirectory = directoryMaker(to, owner);
  let done = 0;
  // If one loop fails, it ends the generator for all.
  const left = (function* () {
    yield* spreadOverDirectories(files);
  })();
  const work = async (): Promise<void> => {
    for (const file of left) {
      await haveDirectory(dirname(file));
      if (!(await link(file, join(to, file))))
        await copyDurably(join(data, file), join(to, file), { ...owner, mode: 0o600 });
      done += 1;
      progress(done, files.length);
    }
  };
  // After a failure the caller removes the directory, so no copy may still be under way.
  await allEnded(Array.from({ length: filesAtATime }, work));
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

/** Makes each directory below `root` once, when its first file needs it. So progress shows at once. */
function directoryMaker(root: string, owner: Owner): (directory: string) => Promise<void> {
  const made = new Map([['.', Promise.resolve()]]);
  const have = (directory: string): Promise<void> => {
    const making =
      made.get(directory) ??
      have(dirname(directory)).then(() => makeDirectory(join(root, directory), owner));
    made.set(directory, making);
    return making;
  };
  return have;
}

async function makeDirectory(path: string, { uid, gid }: Owner): Promise<void> {
  await mkdir(path, 0o700);
  await chown(path, uid, gid);
}
