/**
 * Chooses the one action that the agent runs next, as a pure function of its view of the node. In
 * order of priority:
 * 1. Leave, if the cluster has removed this node.
 * 2. Block Krill while a peer doubts this node's membership, and unblock it afterwards.
 * 3. Urgent membership actions: adopt a new serving specification, or switch GlusterFS to TLS.
 * 4. Serving: keep NGINX, rsyncd and krillsync running.
 * 5. Other membership actions: mount the shared volume, cache its settings, and join the Swarm.
 * 6. Catch up, if this node serves an older serial than its peers.
 *
 * In the view, `localState` is the agent's state on the local disk, `standing` is what the peers say
 * about this node's membership, and `pool` is GlusterFS's storage pool.
 *
 * An action of 2 or 4 that has recently failed is skipped, and one of 3 drops to priority 5. Any
 * other action keeps its priority after a failure.
 *
 * Invariant: serving never waits for the volume or the Swarm. It needs only the local disk and
 * dockerd.
 */

import { describeFault, fault } from '@krillmanager/core';
import type { Action } from '../action.ts';
import { hasFailed } from '../attempts.ts';
import type { View } from '../view.ts';
import { nextCatchUp } from './next-catch-up.ts';
import { nextMembership } from './next-membership.ts';
import { nextServing } from './next-serving.ts';

export function nextAction(view: View): Action {
  return nextRemovalAction(view) ?? nextKrillBlock(view) ?? nextMemberAction(view);
}

/** Krill can start as soon as the volume is mounted, so the block must come before the mount. */
function nextKrillBlock({ standing, krillBlockedBy, attempts }: View): Action | null {
  const doubtingPeer = standing.is === 'doubted' ? standing.by : null;
  // With `by: null`, this action lifts the block.
  const action = { do: 'blockKrill', by: doubtingPeer } as const;
  return action.by === krillBlockedBy || hasFailed(action, attempts) ? null : action;
}

function nextMemberAction(view: View): Action {
  const membershipAction = nextMembership(view);
  // Two actions go before serving. `adopt` takes a new serving specification, which may replace one
  // that cannot start. And all nodes must switch GlusterFS to TLS at the same time.
  const isUrgent = membershipAction.do === 'adopt' || membershipAction.do === 'changeToTls';
  if (isUrgent && !hasFailed(membershipAction, view.attempts)) return membershipAction;
  const servingAction = nextServing(view);
  if (servingAction !== null) return servingAction;
  if (membershipAction.do !== 'rest') return membershipAction;
  return nextCatchUp(view) ?? { do: 'rest' };
}

/**
 * There are two kinds of removal:
 * - Orderly: the volume marks this node as `evicted`. It leaves (`localState.left`), waits until the
 *   pool has dropped it, and deletes its cluster data.
 * - While it was offline: only its peers report the removal. It suspends its services
 *   (`localState.outlived`) but keeps all files, and resumes if the cluster lists it again.
 */
function nextRemovalAction({ localState, volume, pool, standing }: View): Action | null {
  if (localState.outlived) {
    return standing.is === 'listed'
      ? { do: 'resume' }
      : { do: 'refuse', because: describeFault(nodeRemovedFault) };
  }
  if (localState.left !== null) {
    if (pool === null || pool.peers.length > 0) {
      return { do: 'wait', for: 'the storage pool to remove this node' };
    }
    return { do: 'deleteClusterData' };
  }
  const { cluster, settings } = localState;
  if (cluster === null) return null;
  if (volume?.evicted && volume.cluster?.id === cluster.id)
    return { do: 'leave', cluster: cluster.id };
  if (standing.is !== 'removed') return null;
  // The suspended node keeps asking these nodes whether the cluster lists it again.
  const former = { cluster: { ...cluster, epoch: standing.epoch }, nodes: settings?.nodes ?? [] };
  return { do: 'suspend', former };
}

/** The operator has to act: this node's glusterd still lists the old peers, and none will detach it. */
export const nodeRemovedFault = fault(
  'node-removed',
  'the cluster removed this server, or was recovered without it, while it was unreachable, so it no longer serves clients',
  'run "krillmanager leave" here, then it can be added again',
);
