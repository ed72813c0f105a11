import { chmod, chown, copyFile, mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { krillUid } from '@krillmanager/core';
import { filesBelow } from './backup-list.ts';

/** Many files at a time, because the volume needs some milliseconds for each. */
const atATime = 16;

/**
 * Copies data of a Krill to a directory on the volume, for Krill's user.
 * @param progress gets the number of copied files
 */
export async function putData(
  data: string,
  to: string,
  progress: (done: number, of: number) => void,
): Promise<void> {
  await rm(to, { recursive: true, force: true });
  // krillsync runs as another user. It must reach the repository and nothing else.
  await makeDirectory(to, 0o711);
  const files = (await filesBelow(data)).filter((file) => !isLeftOut(file));
  const haveDirectory = directoryMaker(to);
  let done = 0;
  // If one loop fails, it ends the generator for all.
  const left = (function* () {
    yield* files;
  })();
  const work = async (): Promise<void> => {
    for (const file of left) {
      const target = join(to, file);
      await haveDirectory(dirname(file));
      // On this server's disk, because it costs more on the volume. The copy gets the same mode.
      await chmod(join(data, file), 0o600);
      await copyFile(join(data, file), target);
      await chown(target, krillUid, krillUid);
      done += 1;
      progress(done, files.length);
    }
  };
  // After a failure the caller removes the directory, so no copy may still be under way.
  const ended = await Promise.allSettled(Array.from({ length: atATime }, work));
  for (const each of ended) if (each.status === 'rejected') throw each.reason;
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
