import { type KrillCapabilities, minuteMs } from '@krillmanager/core';
import { isOutdated, issuingTasks, outdateManifests, runTasksNow } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';
import type { Supervision } from '../supervision.ts';

/** The handle of a test bed's trust anchor. It is ignored if Krill has none. */
export const anchor = 'ta';

/**
 * Lets these CAs issue manifests with numbers above the clock.
 * @param requireClock is called before each use of the clock, and throws if the clock may be wrong
 * @returns the error of each CA that has failed to reissue
 */
export type ReissueCas = (
  cas: readonly string[],
  requireClock: () => Promise<void>,
) => Promise<ReadonlyMap<string, unknown>>;

interface Krill extends Pick<Supervision, 'api'> {
  readonly paths: Pick<KrillPaths, 'data'>;
  readonly can: Pick<KrillCapabilities, 'replacesPostdated'>;
  /** Krill renews a manifest this long before it expires. */
  readonly renewalMs: number;
}

/** How long to wait for Krill's task. With thousands of CAs it takes longer, but still renews each due manifest. */
const timeoutMs = minuteMs;

/**
 * Works with and without our patches: it marks the manifests as outdated, as `restore` does for older
 * data (docs/adr/0035).
 */
export const reissueCas =
  ({ paths: { data }, api, can, renewalMs }: Krill, signal: AbortSignal): ReissueCas =>
  async (handles, requireClock) => {
    const errors = new Map<string, unknown>();
    const cas = handles.filter((ca) => ca !== anchor);
    for (const ca of cas) {
      await requireClock();
      try {
        await outdateManifests(data, ca, { least: Date.now(), renewalMs }, signal);
        if (can.replacesPostdated) await api.replacePostdated(ca);
      } catch (error) {
        signal.throwIfAborted();
        errors.set(ca, error);
      }
    }
    const tasks = [issuingTasks.cas, ...(handles.includes(anchor) ? [issuingTasks.anchor] : [])];
    const timeout = AbortSignal.timeout(timeoutMs);
    try {
      await runTasksNow(data, tasks, AbortSignal.any([signal, timeout]));
    } catch (error) {
      if (timeout.aborted) return errors;
      throw error;
    }
    for (const ca of cas) {
      if (!errors.has(ca) && (await isOutdated(data, ca, renewalMs)))
        errors.set(ca, new Error(`Krill has not reissued the manifest of its CA ${ca}`));
    }
    return errors;
  };
