import { hourMs } from '@krillmanager/core';
import type { Job } from '@krillmanager/tasks';
import type { BackupContext } from './back-up.ts';

/** Makes a backup in a directory. `busy`: Krill gives its data to another backup. */
export const backupJob: Job<{ readonly directory: string }, 'made' | 'busy', BackupContext> = {
  name: 'backup',
  // For a large registry on a slow volume.
  timeoutMs: hourMs,
  run: async ({ directory }, context) =>
    (await import('./back-up.ts')).backUpIn(directory, context),
};
