import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import { finding, UserError } from '../model/user-error.ts';
import { isPeer, nodeOf } from '../ports/storage-pool.ts';
import { replacedNodes } from './replaced-servers.ts';

/** A check of one server, by its agent's facts. */
export type CheckNode = (
  ip: Ip,
  facts: NodeFacts,
  observed: Observed,
  desired: Desired,
) => readonly UserError[];

/**
 * This server may have lost its place in a Swarm that continues without it. A new Swarm would split
 * the cluster. Without a Swarm to compare with, every other node would look like a member of
 * another one.
 */
export function checkMembership(observed: Observed, desired: Desired): readonly UserError[] {
  const { self, swarm, facts, status, contents } = observed;
  // If Docker does not answer, the membership is unknown, and another check reports that.
  if (swarm.state === 'active' || facts.get(self)?.docker === null) return [];
  const others = [...(contents?.members.keys() ?? [])].filter((ip) => ip !== self);
  const left = others.filter((ip) => mayBeInSwarm(ip, observed, desired));
  if (left.length === 0) return [];
  if (swarm.state === 'pending') {
    return finding(`Docker on this server, ${self}, has not found its Swarm yet`, {
      hint: 'see whether most of the managers are up and reach each other, then run this command again',
    });
  }
  // If the Docker of a node does not answer, the node may be a manager.
  const mayManage = (ip: Ip): boolean =>
    facts.get(ip)?.docker == null || status.get(ip)?.swarm === 'manager';
  const managed = left.some(mayManage);
  const stuck = swarm.state === 'inactive' ? left : [...left, self];
  return finding(`this server, ${self}, is not in the Docker Swarm of its cluster any more`, {
    hint: managed
      ? 'its agent asks the other nodes to add it again: wait for that, or run the command on another manager'
      : `no manager is left there: run "docker swarm leave --force" on ${stuck.join(', ')}, then this command again`,
  });
}

/** A silent node that is being removed does not prevent a new Swarm. */
const mayBeInSwarm = (ip: Ip, { facts }: Observed, { nodes }: Desired): boolean =>
  facts.has(ip) ? facts.get(ip)?.swarm.state !== 'inactive' : nodes.includes(ip);

/** A node that was told to leave does so, even if a later list names it again. */
export function checkUnfinishedRemovals(observed: Observed, desired: Desired) {
  const { contents, facts } = observed;
  const renewed = replacedNodes(observed, desired);
  return desired.nodes.flatMap((ip) => {
    const isTold = contents?.evicted.includes(ip) === true && !renewed.includes(ip);
    if (!isTold && facts.get(ip)?.outlived) {
      return finding(
        `${ip} has stopped serving, because it heard that the cluster went on without it`,
        {
          hint: 'if it is still a node, run "krillmanager --slave=1 init" there. If it was removed, run "krillmanager leave" there first',
        },
      );
    }
    const evicted = isTold || facts.get(ip)?.leaving === true;
    return evicted ? finding(`the removal of ${ip} has begun and is not finished`, { hint }) : [];
  });
}

const hint =
  'run "krillmanager init" without that server in the list, then add it again; if only two nodes remain, add another server in its place, or set storage.allowTwo until it is back';

/** A member may be down. A new server must answer before it is added. */
export function checkUnreachableNode(ip: Ip, observed: Observed): readonly UserError[] {
  if (isKnown(ip, observed)) return [];
  return finding(`the agent of ${ip} does not answer`, {
    hint: `run "krillmanager --slave=1 init" there, and see that port 9655 is open to this server; if it is a member of another cluster, run "krillmanager leave" there first`,
  });
}

/** By the pool, or else by the volume. If neither answers, a possible member is not reported. */
function isKnown(ip: Ip, observed: Observed): boolean {
  const { peers, contents } = observed;
  if (isPoolKnown(observed)) return peers.some((peer) => isPeer(peer, ip));
  if (contents !== null) return contents.settings?.nodes.includes(ip) ?? false;
  return observed.facts.get(observed.self)?.cluster !== null;
}

export const isPoolKnown = ({ facts, self }: Observed): boolean =>
  facts.get(self)?.gluster !== null;

/** A server of another cluster, Swarm or storage pool is never taken over. */
export const checkForeignMembership: CheckNode = (ip, facts, observed) => {
  const { self, mounted, volume, contents, peers } = observed;
  // If this server's glusterd does not answer, there may be a volume, and any server may be a peer.
  const pool = isPoolKnown(observed);
  // A volume that exists but is not mounted cannot tell its cluster.
  const told = mounted || (pool && volume === null);
  const id = facts.cluster?.id ?? contents?.cluster?.id;
  const isPooled = pool && ip !== self && (facts.gluster?.peers.length ?? 0) > 0;
  const others = [
    ...(told && id !== contents?.cluster?.id ? [`${ip} belongs to cluster ${id}`] : []),
    ...(isElsewhere(ip, facts, observed) ? [`${ip} is a member of another Docker Swarm`] : []),
    ...(isPooled && !peers.some((peer) => isPeer(peer, ip))
      ? [`${ip} belongs to another storage pool`]
      : []),
  ];
  const hint = `run "krillmanager leave" on ${ip}, or choose another server`;
  return others.map((what) => new UserError(what, { hint }));
};

/** A worker does not know the id of its Swarm, but this server's Swarm lists its workers. */
function isElsewhere(ip: Ip, { swarm }: NodeFacts, observed: Observed): boolean {
  // If this server's Docker does not answer, there is nothing to compare.
  const told = observed.facts.get(observed.self)?.docker !== null;
  // The same applies if this server is in no Swarm, and cannot read in which one it was.
  const lost = observed.swarm.state !== 'active' && isVolumeUnreadable(observed);
  if (ip === observed.self || !told || lost) return false;
  if (swarm.clusterId !== null) return swarm.clusterId !== observed.swarm.clusterId;
  const recorded = observed.contents?.members.get(ip)?.swarmNodeId;
  const known = observed.swarmNodes.some(({ id, address }) => id === recorded || address === ip);
  return swarm.state === 'active' && !known;
}

/**
 * The storage pool and the Swarm of the founding server become the cluster's, so they must have no
 * other members. Remains of an earlier run that died are allowed: peers with km- host names, and a
 * Swarm of one node. Other nodes join the Swarm only after the cluster is founded.
 */
export const checkFounder: CheckNode = (ip, _facts, observed, { nodes }) => {
  const { self, contents, peers, swarm, swarmNodes } = observed;
  const isFounded = !isPoolKnown(observed) || isVolumeUnreadable(observed) || contents?.cluster;
  if (ip !== self || isFounded) return [];
  const inPool = peers
    .filter((peer) => nodeOf(peer) === null && !nodes.some((node) => isPeer(peer, node)))
    .map(({ hosts, uuid }) => hosts[0] ?? uuid);
  const inSwarm = swarmNodes.filter(({ id }) => id !== swarm.nodeId).map((node) => node.hostname);
  const shared = [
    ['storage pool', inPool, 'pool is not needed, end it with "gluster peer detach"'],
    ['Docker Swarm', inSwarm, 'Swarm is not needed, run "krillmanager leave" here'],
  ] as const;
  return shared
    .filter(([, others]) => others.length > 0)
    .flatMap(([what, others, otherwise]) =>
      finding(`${self} shares a ${what} with ${others.join(', ')}`, {
        hint: `choose another server; or, if that ${otherwise}`,
      }),
    );
};
