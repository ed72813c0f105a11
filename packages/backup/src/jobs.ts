import { hourMs } from '@krillmanager/core';
import type { Job } from '@krillmanager/tasks';
import type { BackupContext } from './back-up.ts';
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
