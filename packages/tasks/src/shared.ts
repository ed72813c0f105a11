import type { ClockReport, Fault, HeldUpdate, StorageHealth } from '@krillmanager/core';

export interface BrickCounts {
  readonly count: number;
  readonly online: number;
  /** Files that a brick still lacks; null if that is not known. */
  readonly healPending: number | null;
}

/** What the tasks of one subject tell those of others, and the agent. Each field has one writer. */
export const newShared = () => ({
  isGlusterPrepared: false,
  storage: {
    health: 'absent' as StorageHealth,
    /** Only one agent of the cluster knows them. */
    bricks: null as BrickCounts | null,
    replicaCount: undefined as number | undefined,
    /** This node's brick was complete, and does not run. */
    isIdle: false,
    /** Every brick is online. */
    allRun: false,
  },
  /** A disk, a brick or a link fails. A client that misses a brick may refuse files that are sound. */
  isDegraded: false,
  clock: { state: 'unmanaged', offsetMs: 0 } as ClockReport,
  /** When a CA last got a new key; 0 if that is not known. */
  keysSinceMs: 0,
  /** What only the agents know of a held update. */
  hold: {} as Pick<HeldUpdate, 'review' | 'endsAt' | 'backup'>,
  /** The next ACME renewal or retry, in milliseconds since the epoch. */
  renewAtMs: null as number | null,
  /** Of the node's last status. */
  faults: [] as readonly Fault[],
});

export type Shared = ReturnType<typeof newShared>;
