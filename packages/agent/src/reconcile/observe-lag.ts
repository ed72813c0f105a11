/**
 * A node lags if it serves an older RRDP serial than its peers. This file collects what decides
 * about the remedy: a restart of krillsync, which copies the repository, or a remount of the volume.
 */

import { join } from 'node:path';
import { paths } from '@krillmanager/core';
import { readHeldUpdate, readReport } from '@krillmanager/host';
import type { NodePorts } from './node-ports.ts';
import type { LagView } from './view.ts';

/** krillsync checks its source every second, but not while it processes an update. */
const syncingAfterMs = 10_000;

/**
 * Null if this node does not lag, or if neither a restart nor a remount can help, as with a held
 * update.
 */
export async function observeLag(
  { lag, containers }: Pick<NodePorts, 'lag' | 'containers'>,
  state: string = join(paths.publish, 'state'),
): Promise<LagView | null> {
  const currentLag = lag();
  if (currentLag === null || (await readHeldUpdate(state)) !== null) return null;
  const health = await readReport(join(state, 'health.json'));
  const { fault, error, at: reportedAt, sourceSeenAt } = health;
  // For example a full disk. krillsync is then unhealthy, which is handled elsewhere.
  if (fault === 'local') return null;
  // If the report lacks one of these times, krillsync does not count as syncing.
  const sourceUncheckedMs = Date.parse(String(reportedAt)) - Date.parse(String(sourceSeenAt));
  const swarmContainers = await containers.singletons().catch(() => null);
  return {
    ...currentLag,
    isSyncing: error === null && sourceUncheckedMs > syncingAfterMs,
    // If Docker does not answer, assume that Krill runs here.
    runsKrill:
      swarmContainers?.some((container) => container.name === 'krill' && container.running) ?? true,
  };
}
