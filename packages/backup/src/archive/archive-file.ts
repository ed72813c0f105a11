import { stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { paths, usageError } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';

/** Only the usual directory may be missing. @throws UserError (usage) if the place is unsuitable */
export async function archiveFile(given: string | undefined, name: string): Promise<string> {
  if (given === undefined) return join(paths.backups, name);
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
  return file;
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
