/**
 * Chooses the next step that makes this server a full member of the cluster. The conditions are
 * checked in order, and the first unmet one gives the action: set glusterd's address family and
 * TLS, complete /etc/hosts, mount the shared volume, update the trusted certificates, cache the
 * settings, join the Swarm, record the Swarm node ID, and adopt the specification of the serving
 * stack (NGINX, rsyncd and krillsync). The action `rest` means that there is nothing to do here.
 * - `volume` has the records on the shared volume, and `memory` their cache on the local disk.
 * - `pool` is GlusterFS's storage pool. The master is the server that runs `init`.
 * - The join terms limit who may add this server: one master's address, a join secret, or both. The
 *   seal is the master's proof that it knows the secret.
 *
 * Invariant: a member never takes the settings of another cluster, and a new server never those of
 * a master that fails the join terms. A mirror takes whatever its local directory has.
 */

import {
  type ClusterRecord,
  type ClusterSettings,
  familyOf,
  type Ip,
  type IpFamily,
  ipOfHost,
  isPeer,
  ownAddress,
} from '@krillmanager/core';
import { selfOf } from '@krillmanager/tasks';
import type { Action } from './action.ts';
import { nextSwarmJoin } from './next-swarm-join.ts';
import type { View, VolumeView } from './view.ts';

export function nextMembership(view: View): Action {
  if (view.role === 'mirror') return nextAsMirror(view);
  return refuseForeignPool(view) ?? nextGlusterSetup(view) ?? nextMount(view) ?? nextOnVolume(view);
}

function nextGlusterSetup(view: View): Action | null {
  const family = wantedFamily(view);
  if (family !== null && family !== view.family) return { do: 'setAddressFamily', family };
  const mustFollowClusterToTls = view.storageTls?.isDue;
  if (mustFollowClusterToTls) return { do: 'changeToTls' };
  const hostsEntries = changedHostsEntries(view);
  return hostsEntries.length > 0 ? { do: 'assignNames', nodes: hostsEntries } : null;
}

function nextMount({ mount, pool }: View): Action | null {
  // A mount can answer and still keep a killed process from exiting. It is then mounted again.
  const blocksKilledProcess = mount.holds !== undefined;
  if (mount.mounted && mount.answering && !blocksKilledProcess) return null;
  if (pool === null) return { do: 'wait', for: 'glusterd to answer' };
  if (!pool.volumeExists) return { do: 'wait', for: 'the master to create the volume' };
  if (!pool.volumeStarted) return { do: 'wait', for: 'the master to start the volume' };
  return { do: 'mount' };
}

function nextOnVolume(view: View): Action {
  const { volume, memory } = view;
  if (volume === null) return { do: 'wait', for: describeVolumeWait(view) };
  const trustAction = nextTrust(view);
  if (trustAction !== null) return trustAction;
  if (volume.cluster === null) return { do: 'wait', for: 'the master to create the cluster' };
  if (memory.cluster !== null && memory.cluster.id !== volume.cluster.id) {
    return {
      do: 'refuse',
      because: `the volume belongs to cluster ${volume.cluster.id}, but this node to ${memory.cluster.id}`,
    };
  }
  return checkJoinTerms(view) ?? nextInCluster(view, volume, volume.cluster);
}

/** A mirror has neither GlusterFS nor Swarm. Its `volume` is a local directory. */
function nextAsMirror({ volume, memory }: View): Action {
  const { cluster, settings, wanted } = volume ?? {};
  if (!cluster || !settings)
    return { do: 'wait', for: '"krillmanager init" to write the settings' };
  if (differs(memory.cluster, cluster) || differs(memory.settings, settings)) {
    return { do: 'cacheSettings', cluster, settings };
  }
  return wanted && memory.serving?.hash !== wanted.hash ? { do: 'adopt', wanted } : { do: 'rest' };
}

/**
 * Installs a newer list of trusted GlusterFS certificates, or takes part in a key rollover. The
 * master starts one by putting a random ID (`renewal`) into the list. Each node answers once with
 * `offerKey`: it creates a key, and leaves the certificate and that ID on the volume.
 */
function nextTrust({ storageTls, volume, addresses }: View): Action | null {
  if (storageTls === null || volume?.trust == null) return null;
  const { trust, offeredRenewal: answeredRenewal, settings } = volume;
  if (trust.serial > (storageTls.serial ?? 0)) return { do: 'trust', trust };
  const { renewal } = trust;
  const self = ownAddress(settings?.nodes ?? [], addresses);
  const isOfferDue = renewal !== undefined && renewal !== answeredRenewal;
  if (!isOfferDue || self === null) return null;
  return { do: 'offerKey', as: self, renewal };
}

const describeVolumeWait = ({ volumeProblem }: View): string =>
  volumeProblem === null ? 'the volume to answer' : `the volume to answer: ${volumeProblem}`;

/** If the pool does not contain the expected master, it belongs to another cluster. */
function refuseForeignPool({ joinTerms, pool, memory }: View): Action | null {
  const master = joinTerms?.master ?? null;
  if (memory.cluster !== null || master === null || pool === null) return null;
  if (pool.peers.length === 0 || pool.peers.some((peer) => isPeer(peer, master))) return null;
  const peerHosts = pool.peers.flatMap(({ hosts }) => hosts.slice(0, 1));
  const because = `${peerHosts.join(', ')} added this server to a storage pool, but it accepts only the master ${master}`;
  return { do: 'refuse', because };
}

/**
 * If this server requires a join secret, the cluster must first prove that it knows the secret.
 * Until then, its settings and its token are not used.
 */
function checkJoinTerms({ joinTerms, volume, swarm, memory }: View): Action | null {
  const isInSwarm = swarm !== null && swarm.state !== 'inactive';
  if (joinTerms === null || isInSwarm) return null;
  // A node that rejoins has checked the terms when it first became a member.
  const hasBeenMember = memory.serving !== null;
  if (hasBeenMember) return null;
  const { master, seal } = joinTerms;
  if (seal === 'wrong') {
    return { do: 'refuse', because: 'the master has another join secret than this server' };
  }
  if (seal === 'missing') {
    return {
      do: 'wait',
      for: 'the master to prove that it has the join secret: give it --join-secret-file',
    };
  }
  const managers = volume?.join?.managers ?? [];
  if (master === null || managers.length === 0 || managers.includes(master)) return null;
  return {
    do: 'refuse',
    because: `the managers are ${managers.join(', ')}, but this server accepts only the master ${master}`,
  };
}

function nextInCluster(view: View, volume: VolumeView, cluster: ClusterRecord): Action {
  const { memory, addresses } = view;
  if (volume.settings === null) return { do: 'wait', for: 'the master to publish the settings' };
  const self = ownAddress(volume.settings.nodes, addresses);
  // Settings without this node are not stored. If it lost power during its removal, it would
  // otherwise forget its own address.
  if (self === null) {
    // The settings list a new server only after it has joined the pool.
    return memory.cluster === null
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
function leaveOutdatedSwarm({ memory, swarm }: View, { epoch }: ClusterRecord): Action | null {
  const wasClusterRecovered = memory.cluster !== null && memory.cluster.epoch < epoch;
  if (!wasClusterRecovered) return null;
  if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
  return swarm.state === 'inactive' ? null : { do: 'leaveSwarm', epoch };
}

function cacheChangedSettings(
  { memory }: View,
  cluster: ClusterRecord,
  settings: ClusterSettings,
): Action | null {
  const hasChanged = differs(memory.cluster, cluster) || differs(memory.settings, settings);
  return hasChanged ? { do: 'cacheSettings', cluster, settings } : null;
}

/** Null once this node is in the Swarm, and the volume has its Swarm node ID. */
function nextSwarmStep(view: View, volume: VolumeView, self: Ip): Action | null {
  const { swarm, missingImages, nowMs } = view;
  if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
  if (swarm.state === 'inactive' || swarm.state === 'error') {
    // Loading the images has failed. Do not join without them: Swarm may schedule Krill here at
    // once.
    if (missingImages.length > 0) return { do: 'rest' };
    return nextSwarmJoin({ volume, swarm, nowMs }, self);
  }
  if (swarm.nodeId === null) return { do: 'wait', for: 'the Swarm to answer' };
  if (volume.member?.swarmNodeId !== swarm.nodeId) {
    return { do: 'record', member: { ip: self, swarmNodeId: swarm.nodeId } };
  }
  return null;
}

function adoptServingStack({ memory }: View, volume: VolumeView): Action {
  if (volume.wanted === null) return { do: 'wait', for: 'the master to assign the serving stack' };
  if (memory.serving?.hash !== volume.wanted.hash) return { do: 'adopt', wanted: volume.wanted };
  return { do: 'rest' };
}

/**
 * The address family for glusterd. A member uses that of its own address. A standalone server uses
 * the one over which the master contacted it. Null means no change.
 */
function wantedFamily({ memory, addresses, pool, recruitedOver }: View): IpFamily | null {
  const self = selfOf({ memory, addresses });
  if (self !== null) return familyOf(self);
  const isStandalone = pool !== null && pool.peers.length === 0 && !pool.volumeExists;
  return isStandalone ? recruitedOver : null;
}

/** The present and the missing addresses of /etc/hosts, or an empty list if none is missing. */
function changedHostsEntries(view: View): readonly Ip[] {
  const { hostsFileIps } = view;
  const entries = [...new Set([...hostsFileIps, ...addressesNeedingNames(view)])].sort();
  const isFileComplete = entries.length === hostsFileIps.length;
  return isFileComplete ? [] : entries;
}

function addressesNeedingNames({ pool, addresses, memory, volume }: View): readonly Ip[] {
  // `admitted` includes joining servers: glusterd refuses a brick that a peer cannot resolve.
  const nodes = [...(memory.settings?.nodes ?? []), ...(volume?.admitted ?? [])];
  const isSelfListed = ownAddress(nodes, addresses) !== null;
  if (isSelfListed) return nodes;
  // A new server knows only its pool, and not yet which of its own addresses the cluster uses.
  const peerIps = (pool?.peers ?? [])
    .flatMap(({ hosts }) => hosts.map(ipOfHost))
    .filter((ip) => ip !== null);
  return peerIps.length > 0 ? [...nodes, ...peerIps, ...addresses] : nodes;
}

const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);
