/*
 * The agent's state has the latest results of tasks and timers that other code needs. Reading it asks
 * nobody. `health` and `agent` extend it by their own fields.
 *
 * Invariant: each field has one writer. All others get the state read-only. The writer names the
 * field with `Writes`, and a test checks that no second file does.
 */
import type { ClockReport, Fault, HeldUpdate, StorageHealth } from '@krillmanager/core';

export interface Writes<State, Field extends keyof State> {
  readonly state: Pick<State, Field>;
}

export interface BrickCounts {
  readonly count: number;
  readonly online: number;
  /** Files that a brick still lacks; null if that is not known. */
  readonly healPending: number | null;
}

interface StorageState {
  readonly health: StorageHealth;
  /** Null except on the one agent that polls glusterd for the cluster. */
  readonly bricks: BrickCounts | null;
  readonly replicaCount?: number | undefined;
  /** This node's brick was complete, and does not run. */
  readonly isBrickDown: boolean;
  /** Every brick is online. */
  readonly allRun: boolean;
}

/** The fields that the tasks of all subjects can read. */
export interface SharedState {
  isGlusterPrepared: boolean;
  storage: StorageState;
  clockReport: ClockReport;
  /** When a CA last got a new key; 0 if that is not known. */
  keysSinceMs: number;
  /** What only the agents know of a held update. */
  holdReview: Pick<HeldUpdate, 'review' | 'endsAt' | 'backup'>;
  /** The next ACME renewal or retry, in milliseconds since the epoch. */
  renewAtMs: number | null;
  /** The faults in the node's last status. */
  nodeFaults: readonly Fault[];
}

export const newSharedState = (): SharedState => ({
  isGlusterPrepared: false,
  storage: { health: 'absent', bricks: null, isBrickDown: false, allRun: false },
  clockReport: { state: 'unmanaged', offsetMs: 0 },
  keysSinceMs: 0,
  holdReview: {},
  renewAtMs: null,
  nodeFaults: [],
});
