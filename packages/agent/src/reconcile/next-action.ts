import { describeFault, fault, hourMs } from '@krillmanager/core';
import type { Action } from './action.ts';
import { hasFailed } from './attempts.ts';
import { lagAfterMs } from './lag.ts';
import { nextMembership } from './next-membership.ts';
import { nextServing } from './next-serving.ts';
import type { View } from './view.ts';

/**
 * The next action of this node. Serving comes first, and needs only the local disk and the local
 * dockerd. Then follows the table of joining, from the volume's creation to the member's record.
 */
export function nextAction(view: View): Action {
  return nextRemovalAction(view) ?? nextKrillBlock(view) ?? nextMemberAction(view);
}

/** It comes before the mount, without which Krill cannot start. */
function nextKrillBlock({ standing, krillBlockedBy, attempts }: View): Action | null {
  const action = { do: 'blockKrill', by: standing.is === 'doubted' ? standing.by : null } as const;
  return action.by === krillBlockedBy || hasFailed(action, attempts) ? null : action;
}

function nextMemberAction(view: View): Action {
  const membershipAction = nextMembership(view);
  // A new specification may correct one that cannot be served.
  // And all nodes change to TLS together.
  const isUrgent = membershipAction.do === 'adopt' || membershipAction.do === 'changeToTls';
  if (isUrgent && !hasFailed(membershipAction, view.attempts)) return membershipAction;
  const servingAction = nextServing(view);
  if (servingAction !== null || membershipAction.do !== 'rest')
    return servingAction ?? membershipAction;
  return nextCatchUp(view) ?? membershipAction;
}

/**
 * A node that the volume tells to leave deletes its cluster data. It does not rejoin while the old pool
 * lists it. One that only hears of its removal keeps all files.
 */
function nextRemovalAction({ memory, volume, pool, standing }: View): Action | null {
  if (memory.outlived) {
    return standing.is === 'listed'
      ? { do: 'resume' }
      : { do: 'refuse', because: describeFault(nodeRemovedFault) };
  }
  if (memory.left !== null) {
    if (pool === null || pool.peers.length > 0) {
      return { do: 'wait', for: 'the storage pool to remove this node' };
    }
    return { do: 'deleteClusterData' };
  }
  const { cluster, settings } = memory;
  if (cluster === null) return null;
  if (volume?.evicted && volume.cluster?.id === cluster.id)
    return { do: 'leave', cluster: cluster.id };
  if (standing.is !== 'removed') return null;
  const former = { cluster: { ...cluster, epoch: standing.epoch }, nodes: settings?.nodes ?? [] };
  return { do: 'suspend', former };
}

/** Its glusterd still lists the old peers, and none of them removes it. */
export const nodeRemovedFault = fault(
  'node-removed',
  'the cluster went on without this server while it was away, so it does not serve any more',
  'run "krillmanager leave" here, then it can be added again',
);

/** A krillsync that reads a large or slow repository catches up by itself. */
const maxLagWhileSyncingMs = 120_000;
/** The time for a new krillsync to catch up, before the mount is renewed. */
const catchUpMs = 60_000;
const cooldownMs = 600_000;
/** The pause before an action that did not help is tried again. */
const cooldownAfterFailureMs = hourMs;

/**
 * For a node that stays behind the others although all its services run. Its volume client may
 * still return replaced files, or an error. First krillsync is restarted, then the volume is
 * mounted again.
 */
function nextCatchUp({ lag, attempts, memory, paused }: View): Action | null {
  if (lag === null || memory.settings?.stopped === true || paused?.includes('catch-up'))
    return null;
  const { forMs, isSyncing, runsKrill } = lag;
  if (forMs < (isSyncing ? maxLagWhileSyncingMs : lagAfterMs)) return null;
  const ago = (what: string): number => attempts.catchUpAgoMs[what] ?? Number.POSITIVE_INFINITY;
  const started = attempts.startedAgoMs.krillsync ?? Number.POSITIVE_INFINITY;
  if (started < catchUpMs) return null;
  const mayRenew = (what: string): boolean =>
    ago(what) >= (ago(what) < forMs ? cooldownAfterFailureMs : cooldownMs);
  if (mayRenew('krillsync')) return { do: 'catchUp', what: 'krillsync' };
  // Krill works on the volume that is mounted here, and would end with the mount.
  return !runsKrill && mayRenew('mount') ? { do: 'catchUp', what: 'mount' } : null;
}
