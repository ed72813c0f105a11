import { setTimeout as sleep } from 'node:timers/promises';
import type { Version } from '@krillmanager/rrdp/rrdp-root';
import type { HeldVersion } from '../checks/hold-record.ts';

/** A version whose files are all in place, and the time for its notification on this node. */
export interface Proposal extends Version {
  /** Seconds since 1970. */
  readonly time: number;
}

export interface Wait {
  readonly stop: AbortSignal;
  /** Whether the source offers another version by now. */
  readonly hasMoved: () => Promise<boolean>;
  /** The lowest time for a notification that is shown at this moment, in seconds since 1970. */
  readonly earliest: () => number;
}

/**
 * Decides when clients may get a version whose files are all in place. A client may fetch the
 * notification from one node and the files from another. So all nodes should have the files first.
 */
export interface Barrier {
  /**
   * Resolves once clients may get the version.
   *
   * @returns the time for the notification, in seconds since 1970.
   * @throws Superseded if another node has a newer version and the source also offers one here; an
   * AbortError if `stop` is aborted.
   */
  staged(proposal: Proposal, wait: Wait): Promise<number>;
  /** Called once clients get this version. */
  shown?(proposal: Proposal): void;
  /** The latest time that any node has for this version. */
  agreedTime?(proposal: Proposal): number;
  report?(): BarrierReport;
  /** The held version that was accepted for all nodes. */
  accepted?(): HeldVersion | undefined;
  /** A version for which an operator waits. Its rsync tree is due at once. */
  awaited?(): Version | undefined;
  /** A value that changes if this node has something to do, although the source has no news. */
  news?(): string;
}

export interface BarrierReport {
  /** The name of our marker. Undefined while the shared directory does not answer. */
  readonly name?: string | undefined;
  /** The number of other live nodes. */
  readonly peers: number;
  /** The number of versions that clients got while a live node lacked them. */
  readonly alone: number;
  /** The number of versions that were dropped for a newer one. */
  readonly superseded: number;
  /** How long the last version waited, in seconds. */
  readonly waited: number;
}

/** Waits a fixed time, so that other nodes can catch up. Zero for a single node. */
export function fixedDelay(seconds: number): Barrier {
  return {
    async staged({ serial, time }, { stop, earliest }) {
      if (seconds > 0) await sleep(seconds * 1000, undefined, { signal: stop });
      if (earliest() === 0) return time;
      // cron starts all servers in the same second, and the source may change between their checks.
      // Two serials in a row must not get the same time, so even serials get even seconds.
      const notificationTime = Math.max(time, earliest());
      return notificationTime + ((notificationTime + serial) % 2);
    },
  };
}
