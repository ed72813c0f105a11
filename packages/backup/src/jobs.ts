import { hourMs, minuteMs } from '@krillmanager/core';
import type { Job, JobContext } from '@krillmanager/tasks';
import type { BackupContext } from './back-up.ts';
import type { OwnBackupsMachine } from './removal/own-backups.ts';
import type { OwnBackups } from './removal/own-backups-record.ts';
import type { SourceOptions } from './source/source-options.ts';

interface BackupRequest extends SourceOptions {
  readonly directory: string;
}

/** Makes a backup in a directory. `busy`: Krill gives its data to another backup. */
export const backupJob: Job<BackupRequest, 'made' | 'busy', BackupContext> = {
  name: 'backup',
  // For a large registry on a slow volume.
  timeoutMs: hourMs,
  run: async ({ directory, ...options }, context) =>
    (await import('./back-up.ts')).backUpIn(directory, context, options),
};

type OwnBackupsContext = JobContext<OwnBackupsMachine>;

export const ownBackupsJob: Job<null, OwnBackups, OwnBackupsContext> = {
  name: 'own-backups',
  timeoutMs: 5 * minuteMs,
  run: async (_input, { machine }) =>
    (await import('./removal/own-backups.ts')).findOwnBackups(machine),
};

export const deleteOwnBackupsJob: Job<readonly string[], void, OwnBackupsContext> = {
  name: 'delete-own-backups',
  timeoutMs: 5 * minuteMs,
  run: async (files, { machine }) =>
    (await import('./removal/own-backups.ts')).deleteOwnBackups(files, machine),
};

/** Fails unless each file of an archive has its hash. */
export const checkArchiveJob: Job<
  string,
  void,
  JobContext<{
    readonly withWorkDirectory: (work: (directory: string) => Promise<unknown>) => Promise<unknown>;
  }>
> = {
  name: 'check-archive',
  timeoutMs: hourMs,
  run: async (file, { machine }) => {
    const { openBackup } = await import('./archive/open-backup.ts');
    await machine.withWorkDirectory((work) => openBackup(file, work));
  },
};
