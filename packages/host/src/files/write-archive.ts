import { chmod, mkdir, open, rename, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { runTar } from '../programs/tar.ts';
import { hashFile } from './hash-file.ts';
import { withWorkDirectory } from './work-directory.ts';

export interface Archive {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
}

interface Collected<About> {
  readonly directory: string;
  /** What the archive gets of the directory, in this order. */
  readonly names: readonly string[];
  /** What the caller wants to tell about the content. */
  readonly about: About;
}

/**
 * Collects files beside the archive, and moves the finished archive to its name. Only its owner can
 * read it.
 * @param collect gets an empty directory
 */
export async function writeArchive<About extends object>(
  file: string,
  collect: (work: string) => Promise<Collected<About>>,
): Promise<Archive & About> {
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  return withWorkDirectory(dirname(file), async (work) => {
    const { directory, names, about } = await collect(work);
    const archive = join(work, 'archive');
    await runTar(['--create', '--gzip', `--file=${archive}`, `--directory=${directory}`, ...names]);
    await chmod(archive, 0o600);
    const made = { bytes: (await stat(archive)).size, sha256: await hashFile(archive) };
    // Otherwise a power cut may leave an empty file, in the place of older backups.
    await writeToDisk(archive);
    await rename(archive, file);
    // Some network file systems refuse this for a directory.
    await writeToDisk(dirname(file)).catch(() => undefined);
    return { file, ...made, ...about };
  });
}

async function writeToDisk(path: string): Promise<void> {
  const handle = await open(path);
  await handle.sync().finally(() => handle.close());
}

/** A time for the name of an archive, e.g. 20261121-153012, in UTC. */
export const timeInName = (now: Date): string =>
  now.toISOString().replaceAll(/[-:]/g, '').replace('T', '-').slice(0, 15);
