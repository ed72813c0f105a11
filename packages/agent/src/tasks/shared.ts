import type {
  ClockReport,
  Fault,
  HeldUpdate,
  Installation,
  StorageHealth,
} from '@krillmanager/core';
import type { DiskRoom } from '@krillmanager/host';
import type { VolumeCopies } from '@krillmanager/storage/tasks/poll-storage';
import type { Lag } from '../reconcile/lag.ts';
import type { History, Hostnames } from '../status/history.ts';

/** What tasks tell each other, the loop and the routes. Each field has one writer. */
export const newShared = () => ({
  isGlusterPrepared: false,
  storage: {
    health: 'absent' as StorageHealth,
    /** Only one agent of the cluster knows them. */
    copies: null as VolumeCopies | null,
    copyCount: undefined as number | undefined,
    /** This node's brick was complete, and does not run. */
    isIdle: false,
    /** Every brick is online. */
    allRun: false,
  },
  peers: {
    /** Null if this node is not behind the others. */
    lag: null as Lag | null,
    /** Most servers of this node's list are in another cluster. */
    isForeign: false,
    /** Another node has a newer epoch of this cluster: it was recovered. */
    isOutdated: false,
  },
  /** Of the other nodes that answer. */
  hostnames: {} as Hostnames,
  /** A disk, a brick or a link fails. A client that misses a brick may refuse files that are sound. */
  isDegraded: false,
  clock: { state: 'unmanaged', offsetMs: 0 } as ClockReport,
  disks: [] as readonly DiskRoom[],
  /** When a CA last got a new key; 0 if that is not known. */
  keysSinceMs: 0,
  /** What only the agents know of a held update. Later backups must not push out its `backup`. */
  hold: {} as Pick<HeldUpdate, 'review' | 'endsAt' | 'backup'>,
  /** The next ACME renewal or retry, in milliseconds since the epoch. */
  renewAtMs: null as number | null,
  installation: null as Installation | null,
  /** Of the node's last status. */
  faults: [] as readonly Fault[],
  history: null as History | null,
});

export type Shared = ReturnType<typeof newShared>;
