/**
 * Chooses the next step that makes this server a full member of the cluster. The first step still
 * needed wins: set up GlusterFS, cache the settings, join the Swarm, and adopt the specification of
 * the serving stack (NGINX, rsyncd and krillsync). `rest` means that there is nothing to do here.
 * `volume` has the records on the shared volume, and `localState` their cache on the local disk.
 *
 * Invariant: a member never takes the settings of another cluster. A new server takes them only
 * from a master (the server that runs `init`) that has proved its join secret.
 * A mirror takes whatever its local directory has.
 */

import {
  type ClusterRecord,
  type ClusterSettings,
  type Ip,
  isFresh,
  ownAddress,
} from '@krillmanager/core';
import type { Action } from '../action.ts';
import type { View, VolumeView } from '../view.ts';
import { nextGlusterSetup, nextMount, nextTrust } from './next-membership-gluster.ts';

export function nextMembership(view: View): Action {
  if (view.role === 'mirror') return nextAsMirror(view);
  return nextGlusterSetup(view) ?? nextMount(view) ?? nextOnVolume(view);
}

function nextOnVolume(view: View): Action {
  const { volume, localState } = view;
  if (volume === null) return { do: 'wait', for: describeVolumeWait(view) };
  const trustAction = nextTrust(view);
  if (trustAction !== null) return trustAction;
  if (volume.cluster === null) return { do: 'wait', for: 'the master to create the cluster' };
  if (localState.cluster !== null && localState.cluster.id !== volume.cluster.id) {
    return {
      do: 'refuse',
      because: `the volume belongs to cluster ${volume.cluster.id}, but this node to ${localState.cluster.id}`,
    };
  }
  return requireJoinSeal(view) ?? nextInCluster(view, volume, volume.cluster);
}

/**
 * The seal proves that the master knows this server's join secret. Without TLS, nothing else authenticates the volume.
 * A server that is already in the Swarm, such as the one that created it, needs no seal.
 */
function requireJoinSeal({ joinSeal, swarm }: View): Action | null {
  const isInSwarm = swarm !== null && swarm.state !== 'inactive';
  if (joinSeal === null || joinSeal === 'right' || isInSwarm) return null;
  return joinSeal === 'wrong'
    ? { do: 'refuse', because: 'the master has another join secret than this server' }
    : { do: 'wait', for: 'the master to prove that it has the join secret' };
}

/** A mirror only caches another publication server. It has no GlusterFS or Swarm: `volume` is a local directory. */
function nextAsMirror(view: View): Action {
  const { cluster, settings, wanted } = view.volume ?? {};
  if (!cluster || !settings)
    return { do: 'wait', for: '"krillmanager init" to write the settings' };
  const hasNewServingSpec = wanted && view.localState.serving?.hash !== wanted.hash;
  const servingAction: Action = hasNewServingSpec ? { do: 'adopt', wanted } : { do: 'rest' };
  return cacheChangedSettings(view, cluster, settings) ?? servingAction;
}

const describeVolumeWait = ({ volumeProblem }: View): string =>
  volumeProblem === null ? 'the volume to answer' : `the volume to answer: ${volumeProblem}`;

function nextInCluster(view: View, volume: VolumeView, cluster: ClusterRecord): Action {
  const { localState, addresses } = view;
  if (volume.settings === null) return { do: 'wait', for: 'the master to publish the settings' };
  const self = ownAddress(volume.settings.nodes, addresses);
  // Settings without this node are not stored. If it lost power during its removal, it would
  // otherwise forget its own address.
  if (self === null) {
    // The settings list a new server only after it has joined the pool.
    return localState.cluster === null
      ? { do: 'wait', for: 'the master to list this server among the nodes' }
      : { do: 'refuse', because: 'no address of this server is in the list of nodes' };
  }
  return (
    leaveOutdatedSwarm(view, cluster) ??
    cacheChangedSettings(view, cluster, volume.settings) ??
    nextSwarmStep(view, volume, self) ??
    adoptServingStack(view, volume)
  );
}

/** Each `recover` raises the epoch and makes a new Swarm, because the old one lost its managers. */
function leaveOutdatedSwarm({ localState, swarm }: View, { epoch }: ClusterRecord): Action | null {
  const wasClusterRecovered = localState.cluster !== null && localState.cluster.epoch < epoch;
  if (!wasClusterRecovered) return null;
  if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
  return swarm.state === 'inactive' ? null : { do: 'leaveSwarm', epoch };
}

function cacheChangedSettings(
  { localState }: View,
  cluster: ClusterRecord,
  settings: ClusterSettings,
): Action | null {
  const hasChanged = differs(localState.cluster, cluster) || differs(localState.settings, settings);
  return hasChanged ? { do: 'cacheSettings', cluster, settings } : null;
}

/** Null once this node is in the Swarm, and the volume has its Swarm node ID. */
function nextSwarmStep(view: View, volume: VolumeView, self: Ip): Action | null {
  const { swarm, missingImages } = view;
  if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
  if (swarm.state === 'inactive' || swarm.state === 'error') {
    // Loading the images has failed. Do not join without them: Swarm may schedule Krill here at once.
    if (missingImages.length > 0) return { do: 'rest' };
    return nextSwarmJoin(view, volume, self);
  }
  if (swarm.nodeId === null) return { do: 'wait', for: 'the Swarm to answer' };
  if (volume.member?.swarmNodeId !== swarm.nodeId) {
    return { do: 'record', member: { ip: self, swarmNodeId: swarm.nodeId } };
  }
  return null;
}

function adoptServingStack({ localState, release }: View, { wanted }: VolumeView): Action {
  if (wanted === null) return { do: 'wait', for: 'the master to assign the serving stack' };
  if (localState.serving?.hash === wanted.hash) return { do: 'rest' };
  // The programs of another release's containers may be missing here. So the current ones stay
  // until this node has that release.
  const needsOtherRelease = wanted.release !== release && wanted.spec.containers.length > 0;
  return needsOtherRelease && localState.serving !== null
    ? { do: 'rest' }
    : { do: 'adopt', wanted };
}

const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);

/** dockerd tries to return to its Swarm at least every 30 s. */
const returnTimeoutMs = 40_000;

/**
 * Chooses how a node gets into its Docker Swarm. A new node waits for a join token on the volume. A
 * former member, which has a `member` record there, must first request one.
 */
function nextSwarmJoin({ swarm, nowMs }: View, volume: VolumeView, self: Ip): Action {
  const { member, joinRequestedAtMs, join } = volume;
  if (member !== null) {
    // No `init` is running for this node, so it must ask a manager. A join token for other nodes is
    // not enough, because only the request removes its old entry from the Swarm.
    if (joinRequestedAtMs === null) return { do: 'askToJoin', as: self };
    // Give dockerd time to reconnect. To rejoin, a node must leave first, and a manager that leaves weakens the quorum.
    if (swarm?.state === 'error' && isFresh(nowMs - joinRequestedAtMs, returnTimeoutMs))
      return { do: 'wait', for: 'Docker to get back into the Swarm' };
  }
  if (join === null) return { do: 'wait', for: 'a join token' };
  return { do: 'join', as: self, material: join };
}
