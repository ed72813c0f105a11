import { join } from 'node:path';
import type { ClusterSettings } from '@krillmanager/core';
import type { clusterOfArchive } from './archive-origin.ts';
import { keptBackups } from './kept-backup.ts';
import {
  backupsIn,
  isComplete,
  isOlder,
  movedBackupsIn,
  surplusBackups,
  timeOfBackup,
} from './list-backups.ts';

/**
 * Leaves the newest `backup.keep` in this node's directory, and those that are protected. Another
 * cluster's backups stay, too: the directory may have outlasted a reinstallation.
 */
export async function deleteOldBackups(
  ports: Parameters<typeof keptBackups>[0] & {
    readonly offSite: { readonly clusterOfArchive: typeof clusterOfArchive };
  },
  settings: ClusterSettings,
  cluster: string | undefined,
): Promise<void> {
  const { directory, keep, everyHours } = settings.backup;
  const kept = await keptBackups(ports, settings);
  const ownNames: string[] = [];
  for (const { name } of await backupsIn(ports, directory)) {
    const origin = await ports.offSite.clusterOfArchive(join(directory, name));
    if (origin === null || origin === cluster) ownNames.push(name);
  }
  for (const name of surplusBackups(ownNames, keep)) {
    if (!kept.includes(name)) await ports.local.remove(join(directory, name));
  }
  // A removed node's backup stays as long as it would have there, and until this node's own history is full without it.
  const ownTimes = ownNames.filter(isComplete).map(timeOfBackup);
  for (const { name, at } of await movedBackupsIn(ports.local, directory)) {
    const isSurplus =
      ownTimes.filter((time) => time > at).length >= keep &&
      isOlder(at, keep * everyHours, ports.clock.now());
    if (isSurplus && (await ports.offSite.clusterOfArchive(join(directory, name))) === cluster)
      await ports.local.remove(join(directory, name));
  }
}
