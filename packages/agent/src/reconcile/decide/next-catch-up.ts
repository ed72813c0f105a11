import { hourMs } from '@krillmanager/core';
import { lagAfterMs } from '@krillmanager/health/lag/lag';
import type { Action } from '../action.ts';
import type { View } from '../view.ts';

/** A krillsync that reads a large or slow repository catches up by itself. */
const maxLagWhileSyncingMs = 120_000;
/** The time that a restarted krillsync gets to catch up, before the volume is remounted. */
const catchUpMs = 60_000;
/** The minimum time between two uses of the same remedy. */
const cooldownMs = 600_000;
/** That minimum if the remedy was already tried during the current lag. */
const cooldownAfterFailureMs = hourMs;

/**
 * Repairs a node that serves an older RRDP serial than its peers, although all its services run.
 * krillsync copies the repository from the shared volume, whose GlusterFS client may return stale
 * files or errors. The first remedy is a restart of krillsync, and the second is a remount.
 */
export function nextCatchUp({ lag, attempts, localState, paused }: View): Action | null {
  if (lag === null || localState.settings?.stopped === true || paused?.includes('catch-up'))
    return null;
  const { forMs: lagMs, isSyncing, runsKrill } = lag;
  if (lagMs < (isSyncing ? maxLagWhileSyncingMs : lagAfterMs)) return null;
  const krillsyncUptimeMs = attempts.startedAgoMs.krillsync ?? Number.POSITIVE_INFINITY;
  if (krillsyncUptimeMs < catchUpMs) return null;
  const mayTry = (remedy: 'krillsync' | 'mount'): boolean => {
    const triedAgoMs = attempts.catchUpAgoMs[remedy] ?? Number.POSITIVE_INFINITY;
    const wasTriedDuringLag = triedAgoMs < lagMs;
    return triedAgoMs >= (wasTriedDuringLag ? cooldownAfterFailureMs : cooldownMs);
  };
  if (mayTry('krillsync')) return { do: 'catchUp', what: 'krillsync' };
  // A remount would kill a Krill that runs on this node.
  return !runsKrill && mayTry('mount') ? { do: 'catchUp', what: 'mount' } : null;
}
