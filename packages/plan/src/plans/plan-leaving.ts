/**
 * Plans the removal of nodes from Docker Swarm, from the GlusterFS pool and from the records.
 *
 * A leaving node is one that the cluster still knows, but that is no longer configured. To evict it
 * is to order its agent to leave. If the agent does not answer, the node is removed by force.
 *
 * Invariant: a node's records are deleted last, so the next run completes an interrupted removal.
 */

import { hostName, type Ip, isPeer } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { leavingNodes, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';
import { evictedNodes, swarmNodeOf } from './plan-members.ts';

/** Completes the removals that an earlier run began, before anything else moves. */
export const planUnfinishedRemovals = (observed: Observed, desired: Desired): readonly Step[] =>
  evictedNodes(observed, desired).flatMap((node) => planNodeRemoval(observed, node));

/** Removes the leaving nodes, then their right to mount, when nothing depends on them any more. */
export function planLeaving(observed: Observed, desired: Desired): readonly Step[] {
  const leaving = leavingNodes(observed, desired);
  if (leaving.length === 0) return [];
  // `planUnfinishedRemovals` has removed these earlier in the plan.
  const handledNodes = evictedNodes(observed, desired);
  return [
    ...leaving
      .filter((node) => !handledNodes.includes(node))
      .flatMap((node) => planNodeRemoval(observed, node)),
    ...planMountRestriction(desired),
    // This step rewrites the node names in /etc/hosts.
    { kind: 'names.assign', nodes: desired.nodes },
  ];
}

/**
 * Restricts `auth.allow` to the configured nodes, even if the observed value is right. Earlier
 * steps of this plan extend the list, and so does GlusterFS when it replaces a lost brick.
 */
function planMountRestriction({ volume }: Desired): readonly Step[] {
  const allowList = volume.options['auth.allow'];
  if (allowList === undefined) return [];
  return [{ kind: 'volume.set', volume: volume.name, options: { 'auth.allow': allowList } }];
}

function planNodeRemoval(observed: Observed, node: Ip): readonly Step[] {
  const steps: Step[] = [];
  const swarmNode = swarmNodeOf(observed, node);
  const isAgentReachable = observed.facts.has(node);
  const backups = observed.leavingBackups?.get(node) ?? [];
  if (isAgentReachable)
    steps.push({
      kind: 'node.evict',
      node,
      ...(backups.length > 0 && { backups }),
      destructive: true,
    });
  if (swarmNode !== null) {
    steps.push({ kind: 'swarm.remove', node, nodeId: swarmNode.id, destructive: true });
  }
  // In any state: a peer that was rejected while it joined must be removed too.
  const peer = observed.peers.find((candidate) => isPeer(candidate, node));
  if (peer !== undefined) {
    const host = peer.hosts[0] ?? hostName(node);
    const isServerUp = peer.connected || swarmNode?.ready === true;
    // `silent` tells the operator that the agent does not answer, and whether its server runs.
    const forceDetails = isAgentReachable ? {} : ({ silent: isServerUp ? 'up' : 'down' } as const);
    steps.push({ kind: 'pool.detach', node, host, ...forceDetails, destructive: true });
  }
  steps.push({ kind: 'member.forget', node });
  return steps;
}
