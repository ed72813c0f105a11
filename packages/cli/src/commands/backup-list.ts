import { isRemotePath } from '@krillmanager/backup/archive/fetch-backup';
import { describeTrial, readLastTrial } from '@krillmanager/backup/inventory/last-trial';
import type { StoredBackup } from '@krillmanager/backup/inventory/node-backups';
import { findRemoteBackups } from '@krillmanager/backup/inventory/remote-backups';
import { isComplete } from '@krillmanager/backup/retention/list-backups';
import {
  exitCodes,
  type Ip,
  kilobytes,
  messageOf,
  printable,
  table,
  usageError,
} from '@krillmanager/core';
import { localStore, remoteAdvice } from '@krillmanager/host';
import { newestSettings } from '../configuration/current-settings.ts';
import type { Context } from '../run/context.ts';

interface ListedBackup extends StoredBackup {
  /** Null on a remote, and on a server without a cluster. */
  readonly node: Ip | null;
  readonly isRemote: boolean;
  readonly isComplete: boolean;
}

/** What one node or remote has. */
interface Listing {
  readonly backups: readonly ListedBackup[];
  readonly notes: readonly string[];
  readonly notListed: readonly { readonly place: string; readonly reason: string }[];
}

/** Lists the backups of all nodes and of `backup.remote`. Exits with 1 if one of them gives no list. */
export async function backupListCommand(context: Context, onlyRemote?: string): Promise<number> {
  if (onlyRemote !== undefined && !isRemotePath(onlyRemote))
    throw usageError(`"${onlyRemote}" is no remote of rclone`, 'a remote has a colon: vault:');
  context.machine.requireRoot('krillmanager backup list');
  const { machine, log, print } = context;
  const settings = await newestSettings(machine);
  const nodes = onlyRemote === undefined ? (settings?.nodes ?? [null]) : [];
  const remote = onlyRemote ?? settings?.backup.remote;
  const listings = await Promise.all([
    ...nodes.map((node) => listNode(node, context)),
    ...(remote === undefined ? [] : [listRemote(remote, settings?.proxy)]),
  ]);
  const backups = listings.flatMap((each) => each.backups).toSorted(oldestFirst);
  const notListed = listings.flatMap((each) => each.notListed);
  const notes = listings.flatMap((each) => each.notes);
  if (settings !== null && remote === undefined)
    notes.push('backup.remote is not set, so no backup is copied off site');
  const ok = notListed.length === 0;
  const { cluster } = await localStore(machine.local).load();
  const noRows = ok ? 'There is no backup.\n' : '';
  // Without the volume, it is not known.
  const lastTrial =
    cluster && onlyRemote === undefined
      ? await readLastTrial(machine.files).catch(() => undefined)
      : undefined;
  const trialLine =
    lastTrial === undefined || (lastTrial === null && backups.length === 0)
      ? ''
      : `${printable(describeTrial(lastTrial))}\n`;
  print(
    { ok, backups, notListed, notes, lastTrial },
    `${tableText(backups, cluster?.id) || noRows}${trialLine}`,
  );
  for (const note of notes) log(`! ${note}`);
  for (const { place, reason } of notListed)
    log(`✗ the backups on ${place} are not known: ${reason}`);
  return ok ? exitCodes.ok : exitCodes.failed;
}

export const oldestFirst = (one: StoredBackup, other: StoredBackup): number =>
  one.madeAt.localeCompare(other.madeAt);

const toRows = (backups: readonly StoredBackup[], node: Ip | null, isRemote: boolean) =>
  backups.map((backup) => ({ ...backup, node, isRemote, isComplete: isComplete(backup.file) }));

const failure = (place: string, reason: string): Listing => ({
  backups: [],
  notes: [],
  notListed: [{ place, reason }],
});

const listNode = (node: Ip | null, { machine }: Context): Promise<Listing> =>
  machine.findBackupsOn(node).then(
    (backups) => ({ backups: toRows(backups, node, false), notes: [], notListed: [] }),
    (error: unknown) =>
      failure(node ?? 'this server', `${messageOf(error)}; see "krillmanager status"`),
  );

const listRemote = (...[remote, proxy]: Parameters<typeof findRemoteBackups>): Promise<Listing> =>
  findRemoteBackups(remote, proxy).then(
    ({ backups, notes }) => ({ backups: toRows(backups, null, true), notes, notListed: [] }),
    (error: unknown) => failure(remote, `${messageOf(error)}; ${remoteAdvice(error, remote)}`),
  );

function tableText(backups: readonly ListedBackup[], ownCluster: string | undefined): string {
  if (backups.length === 0) return '';
  const rows = backups.map((backup) => [
    backup.madeAt.slice(0, 16).replace('T', ' '),
    kilobytes(backup.bytes),
    backup.isRemote ? 'remote' : (backup.node ?? 'here'),
    backup.file,
    remarkOn(backup, ownCluster),
  ]);
  const lines = table([['made (UTC)', 'size', 'on', 'file', ''], ...rows]);
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function remarkOn(backup: ListedBackup, ownCluster: string | undefined): string {
  if (!backup.isRemote && backup.cluster === undefined) return 'damaged';
  const isForeign = !backup.isRemote && ownCluster !== undefined && backup.cluster !== ownCluster;
  return [backup.isComplete ? [] : 'incomplete', isForeign ? 'of another cluster' : []]
    .flat()
    .join(', ');
}
