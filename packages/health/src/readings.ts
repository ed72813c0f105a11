import { reading } from '@krillmanager/tasks';
import type { Lag } from './lag/lag.ts';
import { newPeerTable } from './peer-table.ts';

/** The verdicts of the task `peers`. */
interface PeerState {
  /** Null if this node is not behind the others. */
  readonly lag: Lag | null;
  /** A majority of the nodes is in another cluster or epoch, by authenticated answers. */
  readonly isForeign: boolean;
  /** Another node claims a newer epoch of this cluster: it may have been recovered. */
  readonly isOutdated: boolean;
}

/** What this node itself has seen of Krill since its boot. */
export interface KrillSighting {
  readonly is: 'none' | 'seen' | 'lost';
  /** Wall clock minus monotonic clock when Krill answered. Absent if only a former agent saw it. */
  readonly offsetMs?: number;
  /** The stamps of the bricks have shown a revert since. */
  readonly hasFoundRevert?: true;
}

export function healthReadings() {
  const noVerdict: PeerState = { lag: null, isForeign: false, isOutdated: false };
  const [peerState, setPeerState] = reading(noVerdict);
  const [krillSighting, setKrillSighting] = reading<KrillSighting>({ is: 'none' });
  /** The disk from which this node serves. */
  const [isDiskStalled, setDiskStalled] = reading(false);
  return {
    peerTable: newPeerTable(),
    ...{ peerState, setPeerState, krillSighting, setKrillSighting, isDiskStalled, setDiskStalled },
  };
}

export type HealthReadings = Readonly<ReturnType<typeof healthReadings>>;
