/** The backups on a node's disk, as `backup list` shows them. Other nodes ask its agent for them. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { field, type HostFiles, type Ip, paths, type RecordOf, recordOf } from '@krillmanager/core';
import { localStore, orWhenMissing, type Route } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { requestNode } from '@krillmanager/peers/cluster-port/request-node';
import { fieldInHead, readHead } from '../retention/archive-origin.ts';
import { backupNames, timeOfBackup } from '../retention/list-backups.ts';

export type StoredBackup = RecordOf<typeof listSchema>['backups'][number];
const listSchema = recordOf(() => ({
  backups: field.list({
    file: field.text,
    /** ISO 8601. */
    madeAt: field.text,
    bytes: field.number,
    /** The id of the cluster that made it. Absent if the file does not begin like a backup. */
    cluster: field.text.optional(),
  }),
}));

/** Includes archives that the operator has named. A file with a backup's usual name counts even if it is damaged. */
export async function findBackupsIn(directory: string): Promise<readonly StoredBackup[]> {
  const backups: StoredBackup[] = [];
  for (const name of await orWhenMissing([], readdir(directory))) {
    const file = join(directory, name);
    const entry = await orWhenMissing(null, stat(file));
    if (!entry?.isFile()) continue;
    const head = await readHead(file);
    const cluster = fieldInHead(head, 'cluster');
    const madeAt = backupNames.test(name) ? timeOfBackup(name) : fieldInHead(head, 'madeAt');
    if (madeAt !== null)
      backups.push({ file, madeAt, bytes: entry.size, ...(cluster && { cluster }) });
  }
  return backups;
}

/** Scheduled backups are in `backup.directory`, and manual ones in the usual directory. */
async function findBackupsHere(local: HostFiles): Promise<readonly StoredBackup[]> {
  const { settings } = await localStore(local).load();
  const directories = new Set([settings?.backup.directory ?? paths.backups, paths.backups]);
  return (await Promise.all([...directories].map(findBackupsIn))).flat();
}

export const backupsPath = '/backups';

export const backupsRoute =
  (local: HostFiles): Route =>
  async (_query, response) =>
    void response.end(JSON.stringify({ backups: await findBackupsHere(local) }));

/** `backup.directory` may be a slow network share. */
const answerTimeoutMs = 20_000;

/** @param node null: this server, whose agent need not run. @throws Error if the node gives no list */
export async function findBackupsOn(
  machine: AskingMachine,
  node: Ip | null,
): Promise<readonly StoredBackup[]> {
  if (node === null || machine.addresses().includes(node)) return findBackupsHere(machine.local);
  const list = await json(await requestNode(machine)(node, backupsPath, answerTimeoutMs));
  const backups = listSchema.parse(list)?.backups;
  if (backups) return backups;
  throw new Error('it has sent no list of backups');
}
