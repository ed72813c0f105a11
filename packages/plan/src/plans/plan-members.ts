/**
 * Plans how nodes join the cluster and their roles in Docker Swarm, and finds those that leave.
 *
 * Terms:
 * - Member record: a file on the shared volume (`contents`) that maps a node's IP to its Swarm id.
 * - Krill label: a Swarm node label. Krill runs only where it has the value `ok`. The value
 *   `leads` keeps it off the Swarm's leader.
 * - Leaving node: a node that the cluster still knows, but that is no longer configured.
 * - Drained node: a member that the operator has taken out of service, but not removed. It is in
 *   `settings.drained`. This is not Swarm's availability "drain", which `planMembers` undoes.
 * - Evicted node: a leaving node whose agent has been ordered to leave.
 * - Brick: a node's replica of the GlusterFS volume.
 *
 * Invariant: the server that runs the command (`self`) stays a manager.
 */

import {
  hostName,
  type Ip,
  krillLabel,
  krillLabelValues,
  type SwarmNode,
} from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { leavingNodes, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { leftOutNodes } from './absent-nodes.ts';

/** The steps by which nodes join, and by which they may run Krill. */
export function planMembers(observed: Observed, desired: Desired): readonly Step[] {
  const inactiveNodes = desired.nodes.filter(
    (ip) => (swarmNodeOf(observed, ip)?.availability ?? 'active') !== 'active',
  );
  return [
    ...planJoining(observed, desired),
    ...inactiveNodes.map((node): Step => ({ kind: 'swarm.activate', node })),
    ...planLabels(observed, desired),
    // Before Krill gets this release, because Swarm would try to start it there in vain.
    ...leftOutNodes(observed, desired)
      .filter((ip) => swarmNodeOf(observed, ip)?.labels[krillLabel] !== undefined)
      .map((node): Step => ({ kind: 'krill.keepOff', node })),
  ];
}

/**
 * Waits until each new node, including this one, has written its member record. The Swarm's join token is on the volume
 * only while other nodes join. One that an interrupted run has left is removed.
 */
function planJoining(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes, slaveTimeoutSeconds: deadlineSeconds } = desired;
  const joiningNodes = nodes.filter((ip) => swarmNodeOf(observed, ip) === null);
  const isTokenShared = observed.contents?.joinOpen ?? false;
  const waitSteps = joiningNodes.map(
    (node): Step => ({ kind: 'member.await', node, deadlineSeconds }),
  );
  const needsToken = joiningNodes.some((ip) => ip !== self);
  if (!needsToken) {
    return isTokenShared ? [...waitSteps, { kind: 'join.close' }] : waitSteps;
  }
  return [{ kind: 'join.open', managers: [self], nodes }, ...waitSteps, { kind: 'join.close' }];
}

export function planLabels(observed: Observed, desired: Desired): readonly Step[] {
  // Labelled nodes are left alone. The agent of a manager changes the label if a node cannot run
  // Krill, and changes it back later.
  const { self } = desired;
  const unlabelledNodes = krillNodes(observed, desired).filter(
    (ip) => swarmNodeOf(observed, ip)?.labels[krillLabel] === undefined,
  );
  return unlabelledNodes.map(
    (node): Step => ({
      kind: 'swarm.label',
      node,
      label: krillLabel,
      value:
        node === self && shouldKrillAvoidSelf(observed, desired)
          ? krillLabelValues.leads
          : krillLabelValues.ok,
    }),
  );
}

/** Krill runs on nodes with this release. It avoids drained ones, unless there are no others. */
function krillNodes(observed: Observed, desired: Desired): readonly Ip[] {
  const leftOut = leftOutNodes(observed, desired);
  const capableNodes = desired.nodes.filter((ip) => !leftOut.includes(ip));
  const nodesInService = capableNodes.filter((ip) => !desired.settings.drained?.includes(ip));
  return nodesInService.length > 0 ? nodesInService : capableNodes;
}

/** Krill avoids the Swarm's leader, so that one failure does not need both an election and a failover. */
const shouldKrillAvoidSelf = ({ swarm }: Observed, { nodes }: Desired): boolean =>
  // The node that creates the Swarm leads it.
  (swarm.state === 'inactive' || swarm.leader) && nodes.length > 2;

/** The leaving managers, and those above the desired number. */
function nodesToDemote(observed: Observed, desired: Desired): readonly Ip[] {
  const { self, nodes, managers } = desired;
  const isManager = (ip: Ip): boolean => swarmNodeOf(observed, ip)?.role === 'manager';
  // Surplus managers slow down Raft. Those that are down, or last in the list, are demoted.
  const surplusCount = Math.max(0, stayingManagers(observed, desired).length - managers);
  const otherManagers = nodes.filter((ip) => ip !== self && isManager(ip)).toReversed();
  const surplusManagers = splitByHealth(observed, otherManagers).flat().slice(0, surplusCount);
  return [...leavingNodes(observed, desired).filter(isManager), ...surplusManagers];
}

/** @returns the nodes that are down, and the others */
function splitByHealth(observed: Observed, nodes: readonly Ip[]): readonly [Ip[], Ip[]] {
  const isDown = (ip: Ip): boolean => swarmNodeOf(observed, ip)?.ready === false;
  return [nodes.filter(isDown), nodes.filter((ip) => !isDown(ip))];
}

/** How many managers remain, and how many of these answer; null if no manager is demoted. */
export function countRemainingManagers(observed: Observed, desired: Desired) {
  const demotedIds = nodesToDemote(observed, desired).map((ip) => swarmNodeOf(observed, ip)?.id);
  if (demotedIds.length === 0) return null;
  const remainingManagers = stayingManagers(observed, desired).filter(
    ({ id }) => !demotedIds.includes(id),
  );
  const promotionCount = planPromotions(observed, desired).length;
  const readyManagers = remainingManagers.filter((node) => node.ready);
  return {
    all: remainingManagers.length + promotionCount,
    answering: readyManagers.length + promotionCount,
  };
}

/** Promotes the missing managers, which takes about a second each. */
export function planPromotions(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes, managers } = desired;
  // A Swarm that does not exist yet will have one manager: this node.
  const managerCount = Math.max(1, stayingManagers(observed, desired).length);
  const missingCount = Math.max(0, managers - managerCount);
  const candidates = nodes.filter((ip) => {
    const node = swarmNodeOf(observed, ip);
    const isManager = ip === self || node?.role === 'manager';
    const isDown = node !== null && !node.ready;
    return !isManager && !isDown;
  });
  return candidates.slice(0, missingCount).map((node): Step => ({ kind: 'swarm.promote', node }));
}

function stayingManagers(observed: Observed, desired: Desired): readonly SwarmNode[] {
  const leavingIds = leavingNodes(observed, desired).map((ip) => swarmNodeOf(observed, ip)?.id);
  const managers = observed.swarmNodes.filter(({ role }) => role === 'manager');
  return managers.filter(({ id }) => !leavingIds.includes(id));
}

/** Null if the node has not joined the Swarm, or has no member record yet. */
export function swarmNodeOf(observed: Observed, ip: Ip): SwarmNode | null {
  const record = observed.contents?.members.get(ip);
  return observed.swarmNodes.find(({ id }) => id === record?.swarmNodeId) ?? null;
}

/**
 * Hands Krill and the managers' role over to the nodes that keep them. Managers that are down are
 * demoted before the promotions: beside them, the quorum would depend on a new manager, which may
 * also ask one of them to join Raft. Those that answer are demoted last, so that the quorum holds.
 */
export function planHandover(
  observed: Observed,
  desired: Desired,
  promotions: readonly Step[],
): readonly Step[] {
  const [downManagers, liveManagers] = splitByHealth(observed, nodesToDemote(observed, desired));
  const demote = (node: Ip): Step => ({ kind: 'swarm.demote', node });
  return [
    ...downManagers.map(demote),
    ...promotions,
    ...planKrillEvacuation(observed, desired),
    ...liveManagers.map(demote),
  ];
}

/** Takes the Krill label from leaving and drained nodes, so that Krill fails over to another one. */
export function planKrillEvacuation(observed: Observed, desired: Desired): readonly Step[] {
  const allowedNodes = krillNodes(observed, desired);
  const drainedNodes = desired.nodes.filter(
    (ip) => desired.settings.drained?.includes(ip) && !allowedNodes.includes(ip),
  );
  return [...leavingNodes(observed, desired), ...drainedNodes]
    .filter((ip) => swarmNodeOf(observed, ip)?.labels[krillLabel] !== undefined)
    .map((node) => ({
      kind: 'krill.vacate',
      node,
      ...(runsKrill(observed, node) && { isFailover: true }),
    }));
}

function runsKrill(observed: Observed, node: Ip): boolean {
  const nodeId = swarmNodeOf(observed, node)?.id;
  return observed.services.some((service) => service.name === 'krill' && service.nodeId === nodeId);
}

/**
 * Leaving nodes that an earlier run has evicted, and that have no brick any more. They must leave the pool first: they
 * no longer learn the host names of new servers, and GlusterFS refuses a new brick whose host a peer cannot reach.
 */
export const evictedNodes = (observed: Observed, desired: Desired): readonly Ip[] =>
  leavingNodes(observed, desired).filter(
    (ip) =>
      observed.contents?.evicted.includes(ip) === true &&
      !observed.volume?.bricks.some(({ host }) => host === hostName(ip)),
  );
