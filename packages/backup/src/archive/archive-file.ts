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

/** Only the usual directory may be missing. @throws UserError (usage) if the destination is unsuitable */
export async function archiveFile(target: string | undefined, name: string): Promise<ArchiveFile> {
  if (target === undefined) return { file: join(paths.backups, name), isNameGenerated: true };
  const path = resolve(target);
  const stats = await orWhenMissing(null, stat(path));
  const isDirectory = stats?.isDirectory() === true;
  // The archive is renamed to this path, so it would replace /dev/null.
  if (stats !== null && !isDirectory && !stats.isFile()) {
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
export async function refuseBareWord(target: string): Promise<void> {
  if ((await orWhenMissing(null, stat(target)))?.isDirectory()) return;
  const asFile = `to write a file of this name, use ./${target}`;
  if (isRemotePath(target)) {
    throw usageError(
      `"${target}" looks like a remote of rclone, so no backup was made`,
      `set backup.remote to copy backups there; ${asFile}`,
    );
  }
  if (/[./]/.test(target)) return;
  throw usageError(
    `"${target}" is no command of "backup", and no directory, so no backup was made`,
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
