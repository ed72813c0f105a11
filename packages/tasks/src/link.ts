import type { NodeView } from './node-view.ts';

/** What tasks learn from the heartbeats between agents. */
export interface Link {
  readonly seen: () => SeenByHeartbeats;
  /** Whether this node reaches a majority of the nodes, and their clocks agree with its own. */
  readonly sharesTime: (view: Pick<NodeView, 'role'>) => boolean;
}

export interface SeenByHeartbeats {
  readonly majority: boolean;
  /** The other nodes by address; null for one that has never answered. */
  readonly nodes: Readonly<Record<string, SeenPeer | null>>;
}

interface SeenPeer {
  /** It can read the volume. */
  readonly volume: boolean;
  /** It manages a Swarm that has a leader. */
  readonly manager: boolean;
  /** The age of its last heartbeat. */
  readonly seenMs: number;
  /** How far its clock is ahead. */
  readonly skewMs: number;
}

/** A node that was not seen for this long does not count. */
export const heartbeatTimeoutMs = 2000;
