import {
  familyOf,
  type Ip,
  type IpFamily,
  ipOfHost,
  isFresh,
  isPeer,
  ownAddress,
  type SwarmMembership,
} from '@krillmanager/core';
import { selfOf } from '@krillmanager/tasks';
import type { Action } from './action.ts';
import type { View, VolumeView } from './view.ts';

/** The table of joining, from the volume's creation to the member's record. */
export function nextMembership(view: View): Action {
  const { mount, volume, memory, pool } = view;
  if (view.role === 'mirror') return nextAsMirror(view);
  const stranger = refuseStranger(view);
  if (stranger !== null) return stranger;
  const family = wantedFamily(view);
  if (family !== null && family !== view.family) return { do: 'setAddressFamily', family };
  if (view.storageTls?.isDue) return { do: 'changeToTls' };
  const unnamed = unnamedNodes(view);
  if (unnamed.length > 0) return { do: 'assignNames', nodes: unnamed };
  if (!mount.mounted || !mount.answering || mount.holds !== undefined) {
    if (pool === null) return { do: 'wait', for: 'glusterd to answer' };
    if (!pool.volumeExists) return { do: 'wait', for: 'the master to create the volume' };
    if (!pool.volumeStarted) return { do: 'wait', for: 'the master to start the volume' };
    return { do: 'mount' };
  }
  if (volume === null) return { do: 'wait', for: volumeAwaited(view) };
  const trusting = nextTrust(view);
  if (trusting !== null) return trusting;
  if (volume.cluster === null) return { do: 'wait', for: 'the master to create the cluster' };
  if (memory.cluster !== null && memory.cluster.id !== volume.cluster.id) {
    return {
      do: 'refuse',
      because: `the volume belongs to cluster ${volume.cluster.id}, but this node to ${memory.cluster.id}`,
    };
  }
  return awaitSeal(view) ?? nextInCluster(view);
}

function nextAsMirror({ volume, memory }: View): Action {
  const { cluster, settings, wanted } = volume ?? {};
  if (!cluster || !settings)
    return { do: 'wait', for: '"krillmanager init" to write the settings' };
  if (differs(memory.cluster, cluster) || differs(memory.settings, settings)) {
    return { do: 'remember', cluster, settings };
  }
  return wanted && memory.serving?.hash !== wanted.hash ? { do: 'adopt', wanted } : { do: 'rest' };
}

function nextTrust({ storageTls, volume, addresses }: View): Action | null {
  if (storageTls === null || volume?.trust == null) return null;
  const { trust, offered, settings } = volume;
  if (trust.serial > (storageTls.serial ?? 0)) return { do: 'trust', trust };
  const { renewal } = trust;
  const self = ownAddress(settings?.nodes ?? [], addresses);
  if (renewal === undefined || renewal === offered || self === null) return null;
  return { do: 'offerKey', as: self, renewal };
}

const volumeAwaited = ({ volumeProblem }: View): string =>
  volumeProblem === null ? 'the volume to answer' : `the volume to answer: ${volumeProblem}`;

/** If the pool does not contain the expected master, it belongs to another cluster. */
function refuseStranger({ recruit, pool, memory }: View): Action | null {
  const master = recruit?.master ?? null;
  if (memory.cluster !== null || master === null || pool === null) return null;
  if (pool.peers.length === 0 || pool.peers.some((peer) => isPeer(peer, master))) return null;
  const others = pool.peers.flatMap(({ hosts }) => hosts.slice(0, 1));
  const because = `${others.join(', ')} added this server to a storage pool, but it accepts only the master ${master}`;
  return { do: 'refuse', because };
}

/**
 * If this server requires a join secret, the cluster must first prove that it knows the secret.
 * Until then, its settings and its token are not used.
 */
function awaitSeal({ recruit, volume, swarm, memory }: View): Action | null {
  if (recruit === null || (swarm !== null && swarm.state !== 'inactive')) return null;
  // The cluster proved it when this node became a member. A node that rejoins knows its cluster.
  if (memory.serving !== null) return null;
  const { master, seal } = recruit;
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

function nextInCluster(view: View): Action {
  const { memory, volume, swarm, addresses, missingImages, nowMs } = view;
  if (volume?.cluster == null) return { do: 'rest' };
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
  const { epoch } = volume.cluster;
  if (memory.cluster !== null && memory.cluster.epoch < epoch) {
    // The recovered cluster has a new Swarm. The old one lost its managers.
    if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
    if (swarm.state !== 'inactive') return { do: 'leaveSwarm', epoch };
  }
  if (differs(memory.cluster, volume.cluster) || differs(memory.settings, volume.settings)) {
    return { do: 'remember', cluster: volume.cluster, settings: volume.settings };
  }
  if (swarm === null) return { do: 'wait', for: 'Docker to answer' };
  if (swarm.state === 'inactive' || swarm.state === 'error') {
    // These images cannot be loaded, and Swarm may want to run Krill here at once.
    if (missingImages.length > 0) return { do: 'rest' };
    return enterSwarm({ volume, swarm, nowMs }, self);
  }
  if (swarm.nodeId === null) return { do: 'wait', for: 'the Swarm to answer' };
  if (volume.member?.swarmNodeId !== swarm.nodeId) {
    return { do: 'record', member: { ip: self, swarmNodeId: swarm.nodeId } };
  }
  if (volume.wanted === null) return { do: 'wait', for: 'the master to assign the serving stack' };
  if (memory.serving?.hash !== volume.wanted.hash) return { do: 'adopt', wanted: volume.wanted };
  return { do: 'rest' };
}

/** A member uses its address's family; a server in no cluster that of the master's call. */
function wantedFamily({ memory, addresses, pool, recruitedOver }: View): IpFamily | null {
  const self = selfOf({ memory, addresses });
  if (self !== null) return familyOf(self);
  const alone = pool !== null && pool.peers.length === 0 && !pool.volumeExists;
  return alone ? recruitedOver : null;
}

/**
 * The cluster's nodes, and those that are joining: glusterd refuses a copy on a node that a peer
 * cannot reach by name. Before the nodes are known, the pool's peers and this server's own
 * addresses.
 */
function unnamedNodes({ pool, addresses, named, memory, volume }: View): readonly Ip[] {
  const peers = (pool?.peers ?? []).flatMap(({ hosts }) => hosts.map(ipOfHost));
  const met = peers.filter((ip) => ip !== null);
  const before = met.length > 0 ? [...met, ...addresses] : [];
  const nodes = [...(memory.settings?.nodes ?? []), ...(volume?.admitted ?? [])];
  // A new cluster lists this server first in its pool, and later in its settings.
  const wanted = ownAddress(nodes, addresses) === null ? [...nodes, ...before] : nodes;
  const all = [...new Set([...named, ...wanted])].sort();
  return all.length === named.length ? [] : all;
}

const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);

/** dockerd tries to return to its Swarm at least every 30 s. */
const returnTimeoutMs = 40_000;

interface Outside {
  readonly volume: VolumeView;
  readonly swarm: SwarmMembership;
  readonly nowMs: number;
}

/** The next action of a node of the cluster that is not in its Swarm. */
const enterSwarm = (outside: Outside, self: Ip): Action =>
  comeBack(outside, self) ?? enter(outside.volume, self);

/** The next action of a former member; null if it may join like any other node. */
function comeBack({ volume, swarm, nowMs }: Outside, self: Ip): Action | null {
  const { member, askedAtMs } = volume;
  if (member === null) return null;
  // The node must ask, because no `init` adds it. Even if a token is open for other nodes, only a
  // request removes its old entry.
  if (askedAtMs === null) return { do: 'askToJoin', as: self };
  // Joining again means leaving first. A manager would then take its vote away from the quorum.
  const returns = swarm.state === 'error' && isFresh(nowMs - askedAtMs, returnTimeoutMs);
  return returns ? { do: 'wait', for: 'Docker to get back into the Swarm' } : null;
}

const enter = ({ join }: VolumeView, self: Ip): Action =>
  join === null ? { do: 'wait', for: 'a join token' } : { do: 'join', as: self, material: join };
