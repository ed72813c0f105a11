/**
 * Plans the GlusterFS pool: the servers (peers) that GlusterFS knows.
 *
 * Terms:
 * - Probe: the invitation by which a server joins the pool.
 * - `isPooled` means that a server has joined, and `isMember` that it is also connected now.
 * - Reinstalled peer: a new server at the address of a lost peer. It takes that peer's place.
 * - Evicted node: one that has been ordered to leave.
 * - `peers.await` waits until `node` is connected to all of `nodes`, by its agent's `facts`.
 */

import { type Ip, ipOfHost, isMember, isPooled } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import { isReinstalledPeer, poolRecord } from '../state/replaced-servers.ts';
import { isConnected } from '../steps/node.ts';
import type { Step } from '../steps/step.ts';
import { diffBricks } from './bricks.ts';
import { evictedNodes } from './plan-members.ts';

export const planPool = (observed: Observed, desired: Desired): readonly Step[] =>
  observed.volume === null
    ? planNewPool(observed, desired)
    : [...planPoolGrowth(observed, desired), ...planBrickHostConnections(observed, desired)];

const probeStep = (peer: Ip): Step => ({ kind: 'pool.probe', peer });

/** The volume can be created only when all nodes are connected to each other. */
function planNewPool(observed: Observed, { self, nodes }: Desired): readonly Step[] {
  const otherNodes = nodes.filter((ip) => ip !== self);
  return [
    ...otherNodes.filter((ip) => !isMember(observed.peers, ip)).map(probeStep),
    ...otherNodes
      .filter((ip) => lacksConnections(observed, ip, nodes))
      .map((node): Step => ({ kind: 'peers.await', node, nodes })),
  ];
}

/** Once the volume exists, a peer may be down. It is not probed again, and nobody waits for it. */
function planPoolGrowth(observed: Observed, { self, nodes }: Desired): readonly Step[] {
  const stateOf = (ip: Ip) => {
    if (ip === self) return 'self';
    if (isReinstalledPeer(observed, ip)) return 'reinstalled';
    if (!isPooled(observed.peers, ip)) return 'new';
    return isMember(observed.peers, ip) ? 'connected' : 'down';
  };
  const nodesThatAre = (...states: ReturnType<typeof stateOf>[]) =>
    nodes.filter((ip) => states.includes(stateOf(ip)));
  const liveNodes = nodes.filter((ip) => stateOf(ip) !== 'down');
  return [
    ...planPeerReadmission(
      observed,
      nodesThatAre('reinstalled'),
      nodesThatAre('reinstalled', 'connected'),
    ),
    ...nodesThatAre('new').map(probeStep),
    ...nodesThatAre('new').map((node): Step => ({ kind: 'peers.await', node, nodes: liveNodes })),
  ];
}

/** Gives reinstalled servers their old place in the pool, and waits for connections both ways. */
function planPeerReadmission(
  observed: Observed,
  reinstalledNodes: readonly Ip[],
  livePeers: readonly Ip[],
): readonly Step[] {
  if (reinstalledNodes.length === 0) return [];
  const peersToReach = (node: Ip) =>
    reinstalledNodes.includes(node) ? livePeers : reinstalledNodes;
  return [
    ...reinstalledNodes.map(
      (node): Step => ({ kind: 'pool.readmit', node, pool: poolRecord(observed) }),
    ),
    ...livePeers.map((node): Step => ({ kind: 'peers.await', node, nodes: peersToReach(node) })),
  ];
}

/** Waits until each live peer reaches the hosts of new bricks by name, as GlusterFS requires. */
function planBrickHostConnections(observed: Observed, desired: Desired): readonly Step[] {
  const { volume, peers, facts } = observed;
  if (volume === null || isVolumeUnreadable(observed)) return [];
  const { self } = desired;
  const newBrickNodes = diffBricks(volume, observed, desired)
    .added.map(({ host }) => ipOfHost(host))
    .filter((ip) => ip !== null)
    .filter((ip) => ip !== self);
  if (newBrickNodes.length === 0) return [];
  const evictedPeers = evictedNodes(observed, desired);
  return [...facts.keys()]
    .filter((ip) => ip !== self && isMember(peers, ip) && !evictedPeers.includes(ip))
    .map((node) => ({ kind: 'peers.await', node, nodes: [node, ...newBrickNodes] }) as const)
    .filter(({ node, nodes }) => lacksConnections(observed, node, nodes));
}

function lacksConnections(observed: Observed, ip: Ip, nodes: readonly Ip[]): boolean {
  const facts = observed.facts.get(ip);
  return facts === undefined || !isConnected(facts, ip, nodes);
}
