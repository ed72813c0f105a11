/**
 * A node lags if it serves an older RRDP serial than its peers. This file collects what decides
 * about the remedy: a restart of krillsync, which copies the repository, or a volume remount.
 */

import { join } from 'node:path';
import { paths } from '@krillmanager/core';
import { readHeldUpdate, readReport } from '@krillmanager/host';
import type { NodePorts } from './node-ports.ts';
import type { LagView } from './view.ts';

/**
 * krillsync checks its source every second, but not while it processes an update. So a longer pause
 * than this, without an error, counts as syncing. The remedy then waits longer.
 */
const syncingAfterMs = 10_000;

/**
 * Null if this node does not lag, or if neither a restart nor a remount can help, as when krillsync
 * holds back an update that removes too much.
 */
export async function observeLag(
  { lag, containers }: Pick<NodePorts, 'lag' | 'containers'>,
  krillsyncStateDir: string = join(paths.publish, 'state'),
): Promise<LagView | null> {
  const currentLag = lag();
  if (currentLag === null || (await readHeldUpdate(krillsyncStateDir)) !== null) return null;
  const health = await readReport(join(krillsyncStateDir, 'health.json'));
  const { fault, error, at: reportedAt, sourceSeenAt } = health;
  // For example a full disk. krillsync is then unhealthy, which is handled elsewhere.
  if (fault === 'local') return null;
  // If the report lacks one of these times, krillsync does not count as syncing.
  const sourceUncheckedMs = Date.parse(String(reportedAt)) - Date.parse(String(sourceSeenAt));
  const swarmContainers = await containers.singletons().catch(() => null);
  return {
    ...currentLag,
    isSyncing: error === null && sourceUncheckedMs > syncingAfterMs,
    // A remount would kill Krill. So if Docker does not answer, assume that Krill runs here.
    runsKrill:
      swarmContainers?.some((container) => container.name === 'krill' && container.running) ?? true,
  };
}
