import { stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { rethrowAs, usageError } from '@krillmanager/core';
import {
  explainFullDisk,
  hashFile,
  type InstalledRelease,
  installedRelease,
  isFullDisk,
  orWhenMissing,
} from '@krillmanager/host';
import { runInstall, unpackRelease } from './change-release.ts';

/** A release archive whose format, processor and hashes fit. */
export interface ReleaseArchive {
  readonly file: string;
  readonly sha256: string;
  readonly release: InstalledRelease;
}

/**
 * Checks a release archive as its own `install` does.
 * @param work an empty directory
 * @throws UserError if it cannot be installed on this server
 */
export async function openRelease(file: string, work: string): Promise<ReleaseArchive> {
  const found = await orWhenMissing(null, stat(file));
  if (!found?.isFile()) throw usageError(`there is no file ${file}`, 'krillmanager upgrade FILE');
  if (file.endsWith('.deb')) {
    throw usageError(
      `${file} is a Debian package`,
      'install it on each server, one after the other, with "apt-get install FILE". Then run "krillmanager upgrade" without a file',
    );
  }
  const explain = (hint: string) => (error: unknown) =>
    isFullDisk(error)
      ? explainFullDisk(dirname(work), 'the unpacked release')(error)
      : rethrowAs(`${file} cannot be installed`, hint)(error);
  const directory = await unpackRelease(file, work).catch(
    explain('name the archive krillmanager-VERSION.tar.gz of a release'),
  );
  await runInstall(directory, '--dry-run').catch(
    explain('take another copy of the archive, or the one for this server'),
  );
  return { file, sha256: await hashFile(file), release: await installedRelease(directory) };
}
