import { reading } from '@krillmanager/tasks';
import type { Lag } from './lag/lag.ts';

interface PeerState {
  /** Null if this node is not behind the others. */
  readonly lag: Lag | null;
  /** Most servers of this node's list are in another epoch, by authenticated answers. */
  readonly isForeign: boolean;
  /** Another node claims a newer epoch of this cluster: it may have been recovered. */
  readonly isOutdated: boolean;
  /** Of the other nodes that answer. */
  readonly hostnames: Readonly<Record<string, string>>;
  /** The names of their markers at the barrier, by address. */
  readonly barrierNames: Readonly<Record<string, string | undefined>>;
}

/** What this node itself has seen of Krill since its boot. */
export interface KrillSighting {
  readonly is: 'none' | 'seen' | 'lost';
  /** Wall clock minus monotonic clock when Krill answered. Absent if only a former agent saw it. */
  readonly offsetMs?: number;
  /** The stamps of the bricks have shown a revert since. */
  readonly hasFoundRevert?: true;
}

const noPeers = { lag: null, isForeign: false, isOutdated: false, hostnames: {}, barrierNames: {} };

export function healthReadings() {
  const [peerState, setPeerState] = reading<PeerState>(noPeers);
  const [krillSighting, setKrillSighting] = reading<KrillSighting>({ is: 'none' });
  return { peerState, setPeerState, krillSighting, setKrillSighting };
}

export type HealthReadings = Readonly<ReturnType<typeof healthReadings>>;
