import { join } from 'node:path';
import type { ClusterSettings } from '@krillmanager/core';
import { keptBackups } from './kept-backup.ts';
import { backupsIn } from './list-backups.ts';

/** Leaves the newest `backup.keep` in this node's directory, and those that are protected. */
export async function deleteOldBackups(
  ports: Parameters<typeof keptBackups>[0],
  settings: ClusterSettings,
): Promise<void> {
  const { directory, keep } = settings.backup;
  const kept = await keptBackups(ports, settings);
  for (const { name } of (await backupsIn(ports, directory)).slice(0, -keep)) {
    if (!kept.includes(name)) await ports.local.remove(join(directory, name));
  }
}
