import { stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { paths, usageError } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { isRemotePath } from './fetch-backup.ts';

export interface ArchiveFile {
  readonly file: string;
  /** False if the operator has named the file. Only then may it replace another one. */
  readonly isNameGenerated: boolean;
}

/** Only the usual directory may be missing. @throws UserError (usage) if the place is unsuitable */
export async function archiveFile(given: string | undefined, name: string): Promise<ArchiveFile> {
  if (given === undefined) return { file: join(paths.backups, name), isNameGenerated: true };
  const path = resolve(given);
  const found = await orWhenMissing(null, stat(path));
  const isDirectory = found?.isDirectory() === true;
  // The archive is renamed to this path, so it would replace /dev/null.
  if (found !== null && !isDirectory && !found.isFile()) {
    throw usageError(`${path} is not a regular file`, 'name a file or a directory');
  }
  const file = outsideVolume(isDirectory ? join(path, name) : path);
  if ((await orWhenMissing(null, stat(dirname(file)))) === null) {
    throw usageError(`there is no directory ${dirname(file)}`, 'create it, or name another file');
  }
  return { file, isNameGenerated: isDirectory };
}

/**
 * A bare word is more likely a command of another backup tool than a file name, and a remote would
 * become a local file. Either would leave the private keys where nobody expects them.
 * @throws UserError (usage) unless it is a path, a name with an extension, or a directory
 */
export async function refuseBareWord(given: string): Promise<void> {
  if ((await orWhenMissing(null, stat(given)))?.isDirectory()) return;
  const asFile = `to write a file of this name, use ./${given}`;
  if (isRemotePath(given)) {
    throw usageError(
      `"${given}" looks like a remote of rclone, so no backup was made`,
      `set backup.remote to copy backups there; ${asFile}`,
    );
  }
  if (/[./]/.test(given)) return;
  throw usageError(
    `"${given}" is no command of "backup", and no directory, so no backup was made`,
    `the commands are "list" and "verify"; ${asFile}`,
  );
}

/** @throws UserError (usage) if the file is on the volume */
export function outsideVolume(file: string): string {
  if (`${file}/`.startsWith(`${paths.volume}/`)) {
    throw usageError(
      `${file} is on the volume that the archive has to outlast`,
      'name a file elsewhere',
    );
  }
  return file;
}
