/**
 * Chooses how a node of the cluster gets into its Docker Swarm. A new node waits for a join token on
 * the shared volume. A former member, which has a `member` record there, must first request one.
 */

import { type Ip, isFresh, type SwarmMembership } from '@krillmanager/core';
import type { Action } from '../action.ts';
import type { VolumeView } from '../view.ts';

/** dockerd tries to return to its Swarm at least every 30 s. */
const returnTimeoutMs = 40_000;

interface SwarmJoinView {
  readonly volume: VolumeView;
  readonly swarm: SwarmMembership;
  readonly nowMs: number;
}

/** The next action of a node of the cluster that is not in its Swarm. */
export const nextSwarmJoin = (view: SwarmJoinView, self: Ip): Action =>
  prepareRejoin(view, self) ?? joinWithToken(view.volume, self);

/** The next action of a former member; null if it may join like any other node. */
function prepareRejoin({ volume, swarm, nowMs }: SwarmJoinView, self: Ip): Action | null {
  const { member, joinRequestedAtMs } = volume;
  if (member === null) return null;
  // No `init` is running for this node, so it must ask a manager. A join token for other nodes is
  // not enough, because only the request removes its old entry from the Swarm.
  if (joinRequestedAtMs === null) return { do: 'askToJoin', as: self };
  // Give dockerd time to reconnect. To rejoin, a node must leave first, and a manager that leaves
  // weakens the quorum.
  const mayReconnect =
    swarm.state === 'error' && isFresh(nowMs - joinRequestedAtMs, returnTimeoutMs);
  return mayReconnect ? { do: 'wait', for: 'Docker to get back into the Swarm' } : null;
}

const joinWithToken = ({ join }: VolumeView, self: Ip): Action =>
  join === null ? { do: 'wait', for: 'a join token' } : { do: 'join', as: self, material: join };
