/**
 * Recognises a freshly installed server that has the IP address of a lost node.
 *
 * The cluster still lists the lost node in its records on the shared volume (`contents`), in Docker Swarm and in the
 * GlusterFS pool (`peers`). But the agent at that address reports in its `facts` that it belongs to none of these.
 */

import { type Ip, ipOfHost, isMember, isPeer, type PoolRecord } from '@krillmanager/core';
import type { Desired } from './desired.ts';
import type { Observed } from './observed.ts';

/** The configured addresses at which a new server has replaced a recorded node. */
export function replacedNodes({ self, contents, facts }: Observed, { nodes }: Desired) {
  return nodes.filter((ip) => {
    const nodeFacts = facts.get(ip);
    const isFreshInstall = nodeFacts?.cluster === null && nodeFacts.swarm.state === 'inactive';
    const isRecorded = contents?.members.has(ip) || contents?.evicted.includes(ip);
    // An evicted node looks like a fresh install while it waits for the pool to detach it.
    const isStillLeaving = nodeFacts?.leaving === true;
    return ip !== self && isFreshInstall && !isStillLeaving && isRecorded === true;
  });
}

/**
 * Hides the lost nodes' records from the planner, so that it adds the new servers like any others.
 * `contents.wanted` identifies the serving specification that is assigned to each node.
 */
export function withoutLostNodes(observed: Observed, desired: Desired): Observed {
  const lostNodes = replacedNodes(observed, desired);
  const { contents, swarmNodes } = observed;
  if (lostNodes.length === 0 || contents === null) return observed;
  const omitLost = <V>(byNode: ReadonlyMap<Ip, V>) =>
    new Map([...byNode].filter(([ip]) => !isLost(ip)));
  const isLost = (ip: Ip): boolean => lostNodes.includes(ip);
  const lostSwarmIds = lostNodes.map((ip) => contents.members.get(ip)?.swarmNodeId);
  return {
    ...observed,
    swarmNodes: swarmNodes.filter(({ id }) => !lostSwarmIds.includes(id)),
    contents: {
      ...contents,
      members: omitLost(contents.members),
      wanted: omitLost(contents.wanted),
    },
  };
}

/** Our pool lists the server as a peer that is not connected, and its own glusterd has no peers. */
export const isReinstalledPeer = ({ self, volume, peers, facts }: Observed, ip: Ip): boolean =>
  ip !== self &&
  volume !== null &&
  facts.get(ip)?.gluster?.peers.length === 0 &&
  peers.some((peer) => isPeer(peer, ip)) &&
  !isMember(peers, ip);

/** The UUIDs of all pool members. A reinstalled server needs them to take the lost peer's identity. */
export function poolRecord({ self, peers, facts }: Observed): PoolRecord {
  const { uuid, opVersion = null } = facts.get(self)?.gluster ?? {};
  const ownEntry = uuid === undefined ? [] : [{ ip: self, uuid }];
  const peerEntries = peers.flatMap(({ hosts, uuid: id }) => {
    const ip = hosts.map(ipOfHost).find((address) => address !== null);
    return ip == null ? [] : [{ ip, uuid: id }];
  });
  return { opVersion, members: [...ownEntry, ...peerEntries] };
}
