import { hostname } from 'node:os';
import type { ClusterSettings, ProxySettings } from '@krillmanager/core';
import { below, isEncrypted, rclone } from '@krillmanager/host';
import { backupNames } from './list-backups.ts';

type BackupSettings = Pick<ClusterSettings['backup'], 'keepRemote'> & {
  readonly remote: string;
  /** These are never deleted. */
  readonly kept?: readonly string[];
  readonly proxy?: ProxySettings | undefined;
};

/** Each server has a directory of its own on the remote. */
const remoteBackups = (remote: string): string => below(remote, hostname());

/** Copies the newest backups of a directory, unless they are there. Deletes the oldest there. */
export async function uploadBackups(
  settings: BackupSettings,
  directory: string,
  names: readonly string[],
): Promise<{ readonly isEncrypted: boolean }> {
  const place = remoteBackups(settings.remote);
  const newest = names.toSorted().slice(-settings.keepRemote);
  await rclone(['copy', '--files-from-raw=-', directory, place], {
    ...settings,
    names: newest,
    isSecret: true,
  });
  await deleteOldest(settings, newest.at(-1) ?? '');
  return { isEncrypted: await isEncrypted(settings.remote) };
}

/** Copies one archive under the name that backups have. */
export async function uploadBackup(settings: BackupSettings, file: string, name: string) {
  const copy = `${remoteBackups(settings.remote)}/${name}`;
  await rclone(['copyto', file, copy], { ...settings, isSecret: true });
  await deleteOldest(settings, name);
  return copy;
}

/** A backup that was renamed, or made by a clock that was ahead, neither counts nor is deleted. */
async function deleteOldest(
  { remote, keepRemote, proxy, kept = [] }: BackupSettings,
  newest: string,
): Promise<void> {
  if (keepRemote === 0) return;
  const place = remoteBackups(remote);
  const listed = await rclone(['lsf', '--files-only', '--include=/backup-*.tgz', place], { proxy });
  const oldest = listed
    .split('\n')
    .filter((name) => backupNames.test(name) && name <= newest)
    .toSorted()
    .slice(0, -keepRemote)
    .filter((name) => !kept.includes(name));
  if (oldest.length > 0)
    await rclone(['delete', '--files-from-raw=-', place], { names: oldest, proxy });
}
