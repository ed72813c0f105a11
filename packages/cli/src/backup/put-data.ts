import { chmod, chown, mkdir, stat, statfs } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { allEnded, krillUid, mebibyte, UserError } from '@krillmanager/core';
import { confinedFiles, copyDurably } from '@krillmanager/host';
import { filesBelow } from './backup-list.ts';

/** Many files at a time, because the volume needs some milliseconds for each. */
const atATime = 16;

export const krillsSecret = { mode: 0o600, uid: krillUid, gid: krillUid } as const;

type Progress = (done: number, of: number) => void;

/**
 * Copies data of a Krill to a directory on the volume, for Krill's user. A failure leaves nothing.
 * @param progress gets the number of copied files
 * @throws UserError if the volume has too little room
 */
export async function putData(data: string, to: string, progress: Progress): Promise<void> {
  const remove = () => confinedFiles(dirname(to)).remove(basename(to));
  await remove();
  const files = (await filesBelow(data)).filter((file) => !isLeftOut(file));
  await requireRoom(data, files, dirname(to));
  await copyFiles(data, files, to, progress).catch(async (error: unknown) => {
    await remove();
    throw error;
  });
}

/** Even the smallest file takes a block of the disk. */
const blockBytes = 4096;

/** A full volume would also stop the Krill that still runs. */
async function requireRoom(data: string, files: readonly string[], volume: string): Promise<void> {
  let bytes = 0;
  for (const file of files) bytes += Math.max(blockBytes, (await stat(join(data, file))).size);
  // Krill writes its objects again when it publishes them.
  const neededMiB = Math.ceil((2 * bytes) / mebibyte);
  const { bavail, bsize } = await statfs(volume);
  const freeMiB = Math.floor((bavail * bsize) / mebibyte);
  if (freeMiB >= neededMiB) return;
  throw new UserError(
    `the restored data needs ${neededMiB} MiB, and the volume has ${freeMiB} MiB free`,
    {
      hint: `Krill's data was not changed; make room on each server with a copy, or remove former data (${volume}/data-TIME)`,
    },
  );
}

async function copyFiles(data: string, files: readonly string[], to: string, progress: Progress) {
  // krillsync runs as another user. It must reach the repository and nothing else.
  await makeDirectory(to, 0o711);
  const haveDirectory = directoryMaker(to);
  let done = 0;
  // If one loop fails, it ends the generator for all.
  const left = (function* () {
    yield* files;
  })();
  const work = async (): Promise<void> => {
    for (const file of left) {
      await haveDirectory(dirname(file));
      await copyDurably(join(data, file), join(to, file), krillsSecret);
      done += 1;
      progress(done, files.length);
    }
  };
  // After a failure the caller removes the directory, so no copy may still be under way.
  await allEnded(Array.from({ length: atATime }, work));
}

/**
 * Krill makes these again, or `init` does, or Krill has replaced them at an upgrade. A plain Krill
 * may have its configuration and its log there.
 */
const isLeftOut = (file: string): boolean =>
  /^(?:\.locks|\.tmp|repo|ssl|status|archive_\w+)\//.test(file) || !file.includes('/');

/** Makes each directory below `root` once, when its first file needs it. So progress shows at once. */
function directoryMaker(root: string): (directory: string) => Promise<void> {
  const made = new Map([['.', Promise.resolve()]]);
  const have = (directory: string): Promise<void> => {
    const making =
      made.get(directory) ??
      have(dirname(directory)).then(() => makeDirectory(join(root, directory), 0o700));
    made.set(directory, making);
    return making;
  };
  return have;
}

async function makeDirectory(path: string, mode: number): Promise<void> {
  await mkdir(path);
  await chown(path, krillUid, krillUid);
  await chmod(path, mode);
}
