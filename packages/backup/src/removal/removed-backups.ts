/**
 * Takes over the automatic backups of a node that is being removed. They cannot stay there, because they have Krill's keys.
 *
 * Invariant: a backup is deleted only after this server has verified its own copy of it, or a backup of the same day with
 * all its keys. Today's backups are always copied, because a mistake of today may be unnoticed yet.
 */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, mkdtempDisposable, rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { type Clock, hourMs, type Ip, messageOf, type Ports } from '@krillmanager/core';
import { isOwnDisk, type Route, runCommand } from '@krillmanager/host';
import type { AskingMachine } from '@krillmanager/peers/cluster-port/ask-agent';
import { readNames, requestNode } from '@krillmanager/peers/cluster-port/request-node';
import type { Jobs } from '@krillmanager/tasks';
import { checkArchiveJob, deleteOwnBackupsJob, ownBackupsJob } from '../jobs.ts';
import { isComplete, movedName, timeOfBackup, unmovedName } from '../retention/list-backups.ts';
import { type OwnBackups, ownBackupsSchema } from './own-backups-record.ts';

const path = '/own-backups';

/** On the cluster port. */
export const ownBackupRoutes = (jobs: Jobs): Readonly<Record<string, Route>> => ({
  [path]: async (_query, response) =>
    void response.end(JSON.stringify(await jobs.run(ownBackupsJob, null))),
  [`POST ${path}/read`]: async (_query, response) => {
    const [file] = await readNames(response.req);
    const backup = (await jobs.run(ownBackupsJob, null)).automatic.find(
      (each) => each.file === file,
    );
    if (backup === undefined) throw new Error('that is no automatic backup of this node');
    await pipeline(createReadStream(backup.file), response);
  },
  [`POST ${path}/delete`]: async (_query, response) => {
    await jobs.run(deleteOwnBackupsJob, await readNames(response.req));
    response.end();
  },
});

export interface RemovalPorts {
  readonly addresses: () => readonly Ip[];
  readonly clock: Pick<Clock, 'now'>;
  readonly isOwnDisk: (directory: string) => Promise<boolean>;
  readonly listHere: () => Promise<OwnBackups>;
  readonly listOn: (node: Ip) => Promise<OwnBackups>;
  readonly deleteOn: (node: Ip, files: readonly string[]) => Promise<unknown>;
  /** @throws Error unless the archive on this server is intact */
  readonly verify: (file: string) => Promise<void>;
  /** The copy gets its name only once it is verified and on the disk. */
  readonly copyFrom: (node: Ip, file: string, target: string) => Promise<void>;
}

export function removalPorts(
  machine: AskingMachine & { readonly jobs: Jobs; readonly clock: Clock },
): RemovalPorts {
  const request = requestNode(machine);
  const verify = (file: string) => machine.jobs.run(checkArchiveJob, file);
  return {
    addresses: machine.addresses,
    clock: machine.clock,
    isOwnDisk,
    verify,
    listHere: () => machine.jobs.run(ownBackupsJob, null),
    listOn: async (node) => {
      const backups = ownBackupsSchema.parse(await json(await request(node, path, hourMs)));
      if (backups) return backups;
      throw new Error('it has sent no list of backups');
    },
    deleteOn: async (node, files) =>
      (await request(node, `${path}/delete`, hourMs, files)).resume(),
    copyFrom: async (node, file, target) => {
      await mkdir(dirname(target), { recursive: true, mode: 0o700 });
      await using work = await mkdtempDisposable(join(dirname(target), '.moving-'));
      const copy = join(work.path, basename(target));
      const archive = await request(node, `${path}/read`, hourMs, [file]);
      await pipeline(archive, createWriteStream(copy, { mode: 0o600, flush: true }));
      await verify(copy);
      await rename(copy, target);
      await runCommand(['sync', dirname(target)]);
    },
  };
}

type Backup = OwnBackups['automatic'][number];

export const removedBackups = (ports: RemovalPorts): Ports['backups'] => ({
  listOn: async (node) => {
    const { automatic, others } = await ports.listOn(node);
    return { automatic: automatic.map(({ file }) => file), others };
  },
  takeFrom: async (node, confirmedFiles, { backup: { directory }, storage }, progress) => {
    if (ports.addresses().some((ip) => ip === storage.arbiter))
      throw new Error('this server is the arbiter, which gets no keys');
    // The node may be the one that exports it.
    if (!(await ports.isOwnDisk(directory)))
      throw new Error(`${directory} is on no disk of this server`);
    const today = new Date(ports.clock.now()).toISOString().slice(0, 10);
    const ownBackups = (await ports.listHere()).automatic;
    const hasItsDay = async (backup: Backup): Promise<boolean> => {
      const keyIds = new Set(backup.keyIds);
      const standIn = ownBackups.find(
        (own) =>
          dayOf(own) === dayOf(backup) &&
          isComplete(own.file) &&
          keyIds.isSubsetOf(new Set(own.keyIds)),
      );
      if (standIn === undefined || dayOf(backup) >= today) return false;
      return ports.verify(standIn.file).then(
        () => true,
        () => false,
      );
    };
    const backups = (await ports.listOn(node)).automatic.filter(({ file }) =>
      confirmedFiles.includes(file),
    );
    const savedFiles: string[] = [];
    const failures: unknown[] = [];
    for (const [at, backup] of backups.entries()) {
      progress(`taking over backup ${at + 1} of ${backups.length}`);
      try {
        const target = join(directory, movedName(basename(backup.file)));
        if (!(await hasItsDay(backup))) await ports.copyFrom(node, backup.file, target);
        savedFiles.push(backup.file);
      } catch (error) {
        failures.push(error);
      }
    }
    await ports.deleteOn(node, savedFiles);
    if (failures.length > 0) throw new Error(`not copied: ${messageOf(failures[0])}`);
  },
});

const dayOf = ({ file }: Backup): string => timeOfBackup(unmovedName(basename(file))).slice(0, 10);
