import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { messageOf, type ProxySettings, UserError } from '@krillmanager/core';
import { explainFullDisk, rclone, remoteAdvice } from '@krillmanager/host';

/** e.g. "vault:h1/backup-20261121-153012.tgz". */
export const isRemotePath = (path: string): boolean => /^[\w.][\w.+@-]*:/.test(path);

/** An absolute path, or one on a remote of rclone. A local file with a colon in its name comes first. */
export const resolveBackup = (given: string): string =>
  isRemotePath(given) && !existsSync(given) ? given : resolve(given);

/**
 * Downloads one archive, which a remote of type crypt also decrypts.
 * @returns the local file
 * @throws UserError
 */
export async function fetchBackup(
  path: string,
  directory: string,
  proxy: ProxySettings | undefined,
): Promise<string> {
  const remote = path.slice(0, path.indexOf(':') + 1);
  const explain = (cause: unknown): never => {
    if (cause instanceof UserError && cause.hint !== undefined) throw cause;
    const hint = remoteAdvice(cause, remote);
    throw new UserError(`cannot fetch ${path}: ${messageOf(cause)}`, { hint, cause });
  };
  // rclone would copy a directory with all its backups. On S3, a missing object is a directory, too.
  const entry = await rclone(['lsjson', '--stat', '--', path], { proxy, mayBeMissing: true }).catch(
    explain,
  );
  if (!/"IsDir":\s*false/.test(entry)) {
    throw new UserError(`there is no file ${path}`, {
      hint: `"krillmanager backup list ${remote}" shows the backups there`,
    });
  }
  const file = resolve(directory, 'fetched');
  await rclone(['copyto', '--', path, file], { proxy, isSecret: true })
    .catch(explainFullDisk(dirname(directory), 'the archive'))
    .catch(explain);
  return file;
}
