import type { AssessedPublisher, Installation } from '@krillmanager/core';
import type { DiskRoom } from '@krillmanager/host';
import { newShared as sharedBySubjects } from '@krillmanager/tasks';
import type { Lag } from '../reconcile/lag.ts';
import type { ImageReload } from '../reconcile/view.ts';
import type { History, Hostnames } from '../status/history.ts';

/** What the agent's own tasks add for the loop and the routes. Each field has one writer. */
export const newShared = () => ({
  ...sharedBySubjects(),
  peers: {
    /** Null if this node is not behind the others. */
    lag: null as Lag | null,
    /** Most servers of this node's list are in another epoch, by authenticated answers. */
    isForeign: false,
    /** Another node claims a newer epoch of this cluster: it may have been recovered. */
    isOutdated: false,
  },
  /** Of the other nodes that answer. */
  hostnames: {} as Hostnames,
  isKrillPortTaken: false,
  isKrillImageDamaged: false,
  hasSeenKrill: false,
  /** Two requests, each reset by its reader. */
  images: {
    /** To the task: a check for `drain` has failed. */
    isSuspect: false,
    /** To the loop. */
    reload: null as ImageReload | null,
  },
  /** The names of their markers at the barrier, by address. */
  barrierNames: {} as Readonly<Record<string, string | undefined>>,
  /** Null if they are not known. */
  publishers: null as readonly AssessedPublisher[] | null,
  disks: [] as readonly DiskRoom[],
  installation: null as Installation | null,
  history: null as History | null,
});

export type Shared = ReturnType<typeof newShared>;
