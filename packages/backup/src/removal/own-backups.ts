/**
 * The backups on this node, as its removal sees them.
 *
 * Invariant: only a backup that the rotation would delete some day counts as automatic. It has its usual
 * name and directory, is of this cluster, and lies on this server's own disk. All others are the operator's.
 */
import { join } from 'node:path';
import { paths } from '@krillmanager/core';
import { isOwnDisk, loadMembership, runCommand } from '@krillmanager/host';
import { backupList, parseBackupList } from '../archive/backup-list.ts';
import { irreplaceableBackups } from '../retention/kept-backup.ts';
import { backupsIn, movedBackupsIn } from '../retention/list-backups.ts';
import type { OwnBackups } from './own-backups-record.ts';

export type OwnBackupsMachine = Parameters<typeof irreplaceableBackups>[0];

export async function findOwnBackups(
  machine: OwnBackupsMachine,
  { usualDirectory = paths.backups as string, isLocal = isOwnDisk } = {},
): Promise<OwnBackups> {
  const { cluster, settings } = await loadMembership(machine.local);
  const keptNames = await irreplaceableBackups(machine, settings);
  const automatic: OwnBackups['automatic'][number][] = [];
  const others: string[] = [];
  for (const directory of new Set([settings.backup.directory, usualDirectory])) {
    const usualBackups = (await isLocal(directory))
      ? [
          ...(await backupsIn(machine, directory)),
          ...(await movedBackupsIn(machine.local, directory)),
        ]
      : [];
    const usualNames = usualBackups.map(({ name }) => name);
    for (const name of (await machine.local.list(directory)).filter(mayHaveKeys)) {
      const file = join(directory, name);
      const isRotated = usualNames.includes(name) && !keptNames.includes(name);
      const list = isRotated ? await readList(file) : null;
      if (list?.cluster !== cluster.id) others.push(file);
      else automatic.push({ file, keyIds: Object.keys(list.files).flatMap(keyIdIn) });
    }
  }
  // A server that was in another cluster before still has that one's key store.
  for (const name of await machine.local.list(paths.keyStore))
    if (name !== cluster.id) others.push(join(paths.keyStore, name));
  return { automatic, others };
}

/** `outvoted` has the data of a brick that was given up. */
const mayHaveKeys = (name: string): boolean => /\.tgz$|\.tar(\.\w+)?$|^outvoted$/.test(name);

const keyIdIn = (path: string): readonly string[] =>
  /\/keys\/([\dA-F]{40})$/i.exec(path)?.slice(1) ?? [];

/** Null if it is no backup. The list is the first file, so this reads little of the archive. */
const readList = (file: string) =>
  runCommand(['tar', '--extract', '--to-stdout', '--occurrence', `--file=${file}`, backupList])
    .then(({ stdout }) => parseBackupList(stdout, file))
    .catch(() => null);

/** Another node names the files, so they are checked again. */
export async function deleteOwnBackups(
  files: readonly string[],
  machine: OwnBackupsMachine,
  directories?: Parameters<typeof findOwnBackups>[1],
): Promise<void> {
  for (const { file } of (await findOwnBackups(machine, directories)).automatic)
    if (files.includes(file)) await machine.local.remove(file);
}
