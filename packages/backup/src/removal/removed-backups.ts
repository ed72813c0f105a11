/**
 * Deletes the automatic backups of a node that is being removed, because they have Krill's keys.
 *
 * Invariant: a backup is deleted only after this node has made a newer, complete one, and only if each of
 * its keys is in that backup or intact in the key store of a remaining node.
 */
import { basename } from 'node:path';
import { json } from 'node:stream/consumers';
import { count, hourMs, type Ip, type Ports } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';
import type { Jobs } from '@krillmanager/tasks';
import { backupJob, deleteOwnBackupsJob, ownBackupsJob } from '../jobs.ts';
import { isComplete, timeOfBackup } from '../retention/list-backups.ts';
import { type OwnBackups, ownBackupsSchema } from './own-backups-record.ts';

const path = '/own-backups';

/** On the cluster port. */
export const ownBackupRoutes = (jobs: Jobs): Readonly<Record<string, Route>> => ({
  [path]: async (_query, response) =>
    void response.end(JSON.stringify(await jobs.run(ownBackupsJob, null))),
  [`POST ${path}/delete`]: async (_query, response) => {
    await jobs.run(deleteOwnBackupsJob, await readNames(response.req));
    response.end();
  },
});

export interface RemovalPorts {
  readonly listOn: (node: Ip) => Promise<OwnBackups>;
  readonly deleteOn: (node: Ip, files: readonly string[]) => Promise<unknown>;
  /** @returns all of this node's backups afterwards */
  readonly backUp: (directory: string) => Promise<OwnBackups>;
  /** Those of these keys that are intact in that node's store, by their ids. */
  readonly fetchKeys: (node: Ip, ids: readonly string[]) => Promise<ReadonlyMap<string, string>>;
}

export function removalPorts(
  machine: AskingMachine & { readonly jobs: Jobs },
  fetchKeys: RemovalPorts['fetchKeys'],
): RemovalPorts {
  const request = requestNode(machine);
  return {
    fetchKeys,
    listOn: async (node) => {
      const backups = ownBackupsSchema.parse(await json(await request(node, path, hourMs)));
      if (backups) return backups;
      throw new Error('it has sent no list of backups');
    },
    deleteOn: async (node, files) =>
      (await request(node, `${path}/delete`, hourMs, files)).resume(),
    backUp: async (directory) => {
      if ((await machine.jobs.run(backupJob, { directory })) === 'busy')
        throw new Error('another backup is being made');
      return machine.jobs.run(ownBackupsJob, null);
    },
  };
}

export const removedBackups = (ports: RemovalPorts): Ports['backups'] => ({
  listOn: async (node) => {
    const { automatic, others } = await ports.listOn(node);
    return { automatic: automatic.map(({ file }) => file), others };
  },
  deleteOn: async (node, confirmedFiles, { nodes, backup }) => {
    const newest = (await ports.backUp(backup.directory)).automatic
      .toSorted((one, other) => timeOf(one).localeCompare(timeOf(other)))
      .at(-1);
    if (newest === undefined || !isComplete(newest.file))
      throw new Error('this server has no complete backup on its own disk');
    const { automatic } = await ports.listOn(node);
    if (automatic.some(({ file }) => file === newest.file))
      throw new Error('it shares that directory with this server');
    const candidates = automatic.filter(
      (each) => confirmedFiles.includes(each.file) && timeOf(each) < timeOf(newest),
    );
    const unsavedIds = new Set(candidates.flatMap(({ keyIds }) => keyIds)).difference(
      new Set(newest.keyIds),
    );
    for (const other of nodes) {
      const copies = await ports.fetchKeys(other, [...unsavedIds]).catch(() => new Map());
      for (const id of copies.keys()) unsavedIds.delete(id);
    }
    const deletable = candidates.filter(({ keyIds }) => !keyIds.some((id) => unsavedIds.has(id)));
    await ports.deleteOn(
      node,
      deletable.map(({ file }) => file),
    );
    if (unsavedIds.size > 0)
      throw new Error(`no remaining node has ${count(unsavedIds.size, 'former key')} in them`);
  },
});

const timeOf = ({ file }: { readonly file: string }): string => timeOfBackup(basename(file));
