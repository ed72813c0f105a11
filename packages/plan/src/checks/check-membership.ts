/**
 * Preflight checks of what each server belongs to: a cluster, a Docker Swarm and a GlusterFS
 * storage pool. Each check returns its errors, or an empty list.
 *
 * `self` is the server that runs the command. `facts` has the report of each agent that answers; `docker` or `gluster`
 * is null there if that daemon is down. `contents` has the cluster's records on the shared volume, and is null if they
 * cannot be read. `volume` is that volume's definition in the local glusterd.
 *
 * Invariant: `init` never takes over a server that belongs elsewhere, and never starts a second
 * Swarm beside that of its cluster. If a local daemon is down, no server is called foreign for that
 * reason: another check reports the daemon.
 */

import {
  finding,
  hostName,
  type Ip,
  isPeer,
  type NodeFacts,
  nodeOf,
  UserError,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import { replacedNodes } from '../state/replaced-servers.ts';

/** The operator may be on the wrong server, and that cluster may have the only copies of its keys. */
export const inOtherClusterHint =
  'If that server is in a cluster that you need, run this command on a manager of that cluster, or choose another server. Only otherwise run "krillmanager backup" there, and then "krillmanager leave"';

/** A check of one server, by its agent's facts. */
export type CheckNode = (
  ip: Ip,
  facts: NodeFacts,
  observed: Observed,
  desired: Desired,
) => readonly UserError[];

/**
 * Refuses to run on a server that has dropped out of the Swarm while other members may still be in
 * it. The plan would create a new Swarm, and split the cluster.
 */
export function checkMembership(observed: Observed, desired: Desired): readonly UserError[] {
  const { self, swarm, facts, contents } = observed;
  // If Docker does not answer, the membership is unknown, and another check reports that.
  // Docker's states: `active` is in a Swarm, `inactive` in none, and `pending` still connects.
  if (swarm.state === 'active' || facts.get(self)?.docker === null) return [];
  const otherMembers = [...(contents?.members.keys() ?? [])].filter((ip) => ip !== self);
  const nodesInSwarm = otherMembers.filter((ip) => mayBeInSwarm(ip, observed, desired));
  if (nodesInSwarm.length === 0) return [];
  if (swarm.state === 'pending') {
    return finding(`Docker on this server, ${self}, has not found its Swarm yet`, {
      hint: 'check that a majority of the managers are up and reach each other, then run this command again',
    });
  }
  return finding(`this server, ${self}, is not in the Docker Swarm of its cluster any more`, {
    hint: howToRejoin(nodesInSwarm, observed),
  });
}

function howToRejoin(
  nodesInSwarm: readonly Ip[],
  { self, swarm, facts, status }: Observed,
): string {
  const isRoleUnknown = (ip: Ip): boolean => !facts.get(ip)?.docker;
  const mayBeManager = (ip: Ip): boolean =>
    isRoleUnknown(ip) || status.get(ip)?.swarm === 'manager';
  if (nodesInSwarm.some(mayBeManager))
    return 'its agent asks the other nodes to add it again: wait for that, or run the command on another manager';
  const nodesToReset = swarm.state === 'inactive' ? nodesInSwarm : [...nodesInSwarm, self];
  return `no manager is left there: run "docker swarm leave --force" on ${nodesToReset.join(', ')}, then this command again`;
}

/** An unreachable node is assumed to be in the Swarm, unless it is no longer configured. */
const mayBeInSwarm = (ip: Ip, { facts }: Observed, { nodes }: Desired): boolean =>
  facts.has(ip) ? facts.get(ip)?.swarm.state !== 'inactive' : nodes.includes(ip);

/**
 * Refuses a configured node whose removal has begun, because an eviction cannot be cancelled. A new
 * server at the same address is allowed.
 */
export function checkUnfinishedRemovals(observed: Observed, desired: Desired) {
  const { contents, facts } = observed;
  const replacements = replacedNodes(observed, desired);
  return desired.nodes.flatMap((ip) => {
    const isEvicted = contents?.evicted.includes(ip) === true && !replacements.includes(ip);
    // `outlived` means that the node has only heard from other nodes that it was removed.
    if (!isEvicted && facts.get(ip)?.outlived) {
      return finding(
        `${ip} has stopped serving, because other nodes report that it is no longer a member`,
        {
          hint: 'if it is still a node, run "krillmanager --slave=1 init" there. If it was removed, run "krillmanager leave" there first',
        },
      );
    }
    const isLeaving = isEvicted || facts.get(ip)?.leaving === true;
    return isLeaving
      ? finding(`the removal of ${ip} has begun and is not finished`, { hint: finishRemovalHint })
      : [];
  });
}

const finishRemovalHint =
  'run "krillmanager init" without that server in the list, then add it again; if only two nodes remain, add another server in its place, or set storage.allowTwo until it is back';

/**
 * Refuses to found a cluster on a reinstalled node. The servers that still list it have the last
 * copies of Krill's keys, so no other finding may advise to clear them. Their answers are not
 * authenticated, and only choose the advice: they would be refused in any case.
 */
export function checkReinstalledSelf(observed: Observed): readonly UserError[] {
  const { self, facts, volume } = observed;
  if (facts.get(self)?.cluster !== null || volume !== null) return [];
  const survivors = [...facts].filter(
    ([, { cluster, gluster, named }]) =>
      cluster !== null && (gluster?.peers.includes(hostName(self)) ?? named.includes(self)),
  );
  // Only a manager knows the id of its Swarm.
  const [manager] =
    survivors.find(([, { swarm }]) => swarm.clusterId !== null) ?? survivors[0] ?? [];
  if (manager === undefined) return [];
  const names = survivors.map(([ip]) => ip).join(', ');
  return finding(
    `this server, ${self}, is a node of the cluster on ${names}, but has lost its records, as after a reinstallation`,
    {
      hint: `to replace that node, run "krillmanager --slave=1 init" here, then "krillmanager init" on ${manager}. Keep the bricks there: they have Krill's keys`,
    },
  );
}

/** A member may be down. A new server must answer before it is added. */
export function checkUnreachableNode(ip: Ip, observed: Observed): readonly UserError[] {
  if (mayBeMember(ip, observed)) return [];
  return finding(`the agent of ${ip} does not answer`, {
    hint: `run "krillmanager --slave=1 init" there, and see that port 9655 is open to this server. ${inOtherClusterHint}`,
  });
}

/**
 * Checks the pool, or else the volume. If both are unknown, any server may be a member, provided that
 * this server is in a cluster.
 */
function mayBeMember(ip: Ip, observed: Observed): boolean {
  const { peers, contents } = observed;
  if (isPoolKnown(observed)) return peers.some((peer) => isPeer(peer, ip));
  if (contents !== null) return contents.settings?.nodes.includes(ip) ?? false;
  return observed.facts.get(observed.self)?.cluster !== null;
}

/** The pool is unknown while this server's glusterd is down. */
export const isPoolKnown = ({ facts, self }: Observed): boolean =>
  facts.get(self)?.gluster !== null;

/** A server of another cluster, Swarm or storage pool is never taken over. */
export const checkForeignMembership: CheckNode = (ip, facts, observed) => {
  const problems: string[] = [];
  if (isInOtherCluster(facts, observed))
    problems.push(`${ip} belongs to cluster ${facts.cluster?.id}`);
  if (isInOtherSwarm(ip, facts, observed))
    problems.push(`${ip} is a member of another Docker Swarm`);
  if (isInOtherPool(ip, facts, observed)) problems.push(`${ip} belongs to another storage pool`);
  const hint =
    facts.cluster === null
      ? `choose another server; or, if that is not needed, run "krillmanager leave" on ${ip}`
      : inOtherClusterHint;
  return problems.map((problem) => new UserError(problem, { hint }));
};

export function isInOtherCluster({ cluster }: NodeFacts, observed: Observed): boolean {
  const { mounted, volume, contents } = observed;
  // If our pool has no volume, we have no cluster id yet, so any id that a server has is foreign.
  const hasNoVolumeYet = isPoolKnown(observed) && volume === null;
  // Otherwise our id is on the volume, and unknown until that is mounted.
  const canDecide = hasNoVolumeYet || mounted;
  const ownClusterId = contents?.cluster?.id;
  return canDecide && cluster != null && cluster.id !== ownClusterId;
}

function isInOtherPool(ip: Ip, { gluster }: NodeFacts, observed: Observed): boolean {
  if (ip === observed.self || !isPoolKnown(observed)) return false;
  const hasPeers = (gluster?.peers.length ?? 0) > 0;
  return hasPeers && !observed.peers.some((peer) => isPeer(peer, ip));
}

function isInOtherSwarm(ip: Ip, { swarm }: NodeFacts, observed: Observed): boolean {
  // If this server's Docker does not answer, there is nothing to compare.
  const isDockerUp = observed.facts.get(observed.self)?.docker !== null;
  // The same applies if this server is in no Swarm, and cannot read in which one it was.
  const isOwnSwarmUnknown = observed.swarm.state !== 'active' && isVolumeUnreadable(observed);
  if (ip === observed.self || !isDockerUp || isOwnSwarmUnknown) return false;
  if (swarm.clusterId !== null) return swarm.clusterId !== observed.swarm.clusterId;
  // A worker does not know the id of its Swarm, so it is searched among the nodes of ours.
  const recordedId = observed.contents?.members.get(ip)?.swarmNodeId;
  const isInOwnSwarm = observed.swarmNodes.some(
    ({ id, address }) => id === recordedId || address === ip,
  );
  return swarm.state === 'active' && !isInOwnSwarm;
}

/**
 * The storage pool and the Swarm of the server that founds a cluster become the cluster's. So they
 * must have no foreign members. What an interrupted `init` leaves behind is allowed: peers that are
 * configured or have our "km-" host names, and a Swarm of this server alone.
 */
export const checkFounder: CheckNode = (ip, _facts, observed, { nodes }) => {
  const { self, contents } = observed;
  const mayClusterExist =
    !isPoolKnown(observed) || isVolumeUnreadable(observed) || contents?.cluster;
  if (ip !== self || mayClusterExist) return [];
  return [...checkSharedPool(observed, nodes), ...checkSharedSwarm(observed)];
};

function checkSharedPool({ self, peers }: Observed, nodes: readonly Ip[]): readonly UserError[] {
  const foreignPeers = peers
    .filter((peer) => {
      const hasOurHostName = nodeOf(peer) !== null;
      const isConfigured = nodes.some((node) => isPeer(peer, node));
      return !hasOurHostName && !isConfigured;
    })
    .map(({ hosts, uuid }) => hosts[0] ?? uuid);
  if (foreignPeers.length === 0) return [];
  return finding(`${self} shares a storage pool with ${foreignPeers.join(', ')}`, {
    hint: 'choose another server; or, if that pool is not needed, end it with "gluster peer detach"',
  });
}

function checkSharedSwarm({ self, swarm, swarmNodes }: Observed): readonly UserError[] {
  const foreignSwarmNodes = swarmNodes
    .filter(({ id }) => id !== swarm.nodeId)
    .map((node) => node.hostname);
  if (foreignSwarmNodes.length === 0) return [];
  return finding(`${self} shares a Docker Swarm with ${foreignSwarmNodes.join(', ')}`, {
    hint: 'choose another server; or, if that Swarm is not needed, run "krillmanager leave" here',
  });
}
