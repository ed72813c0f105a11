import { newSharedState, type SharedState } from '@krillmanager/tasks';
import type { Lag } from './lag/lag.ts';
import { newPeerTable, type PeerTable } from './peer-table.ts';

/** How this node compares with the others. */
interface PeerVerdict {
  /** Null if this node is not behind the others. */
  readonly lag: Lag | null;
  /** A majority of the nodes is in another cluster or epoch, by authenticated answers. */
  readonly isForeign: boolean;
  /** Another node claims a newer epoch of this cluster: it may have been recovered. */
  readonly isOutdated: boolean;
}

/** What this node itself has seen of Krill since its boot. */
export interface KrillLastSeen {
  readonly is: 'none' | 'seen' | 'lost';
  /** Wall clock minus monotonic clock when Krill answered. Absent if only a former agent saw it. */
  readonly offsetMs?: number;
  /** The stamps of the bricks have shown a revert since. */
  readonly hasFoundRevert?: true;
}

export interface HealthState extends SharedState {
  /** The latest answers of the other nodes. Each of its columns has one writer. */
  readonly peerTable: PeerTable;
  peerVerdict: PeerVerdict;
  krillLastSeen: KrillLastSeen;
  /** Whether the disk from which this node serves is stalled. */
  isDiskStalled: boolean;
}

export const newHealthState = (): HealthState => ({
  ...newSharedState(),
  peerTable: newPeerTable(),
  peerVerdict: { lag: null, isForeign: false, isOutdated: false },
  krillLastSeen: { is: 'none' },
  isDiskStalled: false,
});
