import type { Subject } from '@krillmanager/tasks';
import { backupsPath, backupsRoute } from './inventory/node-backups.ts';
import { backupJob, checkArchiveJob, deleteOwnBackupsJob, ownBackupsJob } from './jobs.ts';
import { ownBackupRoutes } from './removal/removed-backups.ts';
import { commandArchivePath, commandArchiveRoute } from './source/command-archive.ts';
import { exportPath, exportRoute } from './source/fetch-export.ts';
import { backupTasks } from './tasks/backups.ts';
import type { BackupTaskPorts } from './tasks/ports.ts';

export const backupSubject = {
  tasks: [backupTasks],
  jobs: [backupJob, checkArchiveJob, ownBackupsJob, deleteOwnBackupsJob],
  routes: ({ local, jobs }) => ({
    [backupsPath]: backupsRoute(local),
    [exportPath]: exportRoute(),
    [commandArchivePath]: commandArchiveRoute(),
    ...ownBackupRoutes(jobs),
  }),
} satisfies Subject<BackupTaskPorts, Pick<BackupTaskPorts, 'local' | 'jobs'>>;
