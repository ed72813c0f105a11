/**
 * The first steps of `init`, which GlusterFS and Docker Swarm build on. `facts` has the report of each agent that
 * answers. `cluster` is null there for a new server. To name a node is to list it in /etc/hosts.
 */

import { familyOf, type Ip, type Ipv4Network, overlaps } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import { isVolumeUnreadable, leavingNodes, type Observed } from '../state/observed.ts';
import type { Step } from '../steps/step.ts';

/** Starts this server's agent, enrols new servers, names all nodes, and sets glusterd's IP version. */
export function planNode(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  const steps: Step[] = [];
  const isAgentAnswering = observed.facts.has(self);
  if (!observed.agentEnabled || !isAgentAnswering) {
    steps.push({ kind: 'agent.enable', node: self });
  }
  if (observed.facts.get(self)?.cluster === null) steps.push({ kind: 'firewall.open', node: self });
  for (const node of nodes.filter((ip) => observed.joinSecrets.has(ip)))
    steps.push({ kind: 'node.enrol', node });
  if (!nodes.every((ip) => observed.named.includes(ip))) {
    // Leaving nodes keep their names until they are gone, because glusterd may call them again.
    const nodesToName = [...nodes, ...leavingNodes(observed, desired)];
    steps.push({ kind: 'names.assign', nodes: nodesToName });
  }
  return [...steps, ...planAddressFamily(observed, nodes)];
}

export const planSwarm = (observed: Observed, { self }: Desired): readonly Step[] =>
  // While the volume is unreadable, it is unknown whether the cluster has a Swarm already.
  observed.swarm.state === 'active' || isVolumeUnreadable(observed)
    ? []
    : [{ kind: 'swarm.init', advertise: self, addressPool: swarmAddressPool(observed) }];

/** Debian's glusterd uses IPv4 only, unless it is configured otherwise. */
function planAddressFamily({ facts }: Observed, nodes: readonly Ip[]): readonly Step[] {
  return nodes.flatMap((node): readonly Step[] => {
    const family = familyOf(node);
    const reportedFamily = facts.get(node)?.gluster?.family ?? null;
    const needsChange = reportedFamily !== null && reportedFamily !== family;
    return needsChange ? [{ kind: 'glusterd.speak', node, family }] : [];
  });
}

/**
 * Candidates for the Swarm's internal networks. Docker's default, 10.0.0.0/24 for ingress, may
 * collide with the servers' own network. Docker creates no bridges in these ranges. The last one is
 * the fallback: RFC 2544 reserves it for benchmarks, so it is rarely in use.
 */
const addressPools = ['10.255.0.0/16', '172.16.0.0/16', '198.18.0.0/16'] as const;

/** The first candidate that overlaps no address or route of any server. */
function swarmAddressPool({ facts }: Pick<Observed, 'facts'>): Ipv4Network {
  const usedNetworks = [...facts.values()].flatMap(({ addresses, routes = [] }) => [
    ...addresses,
    ...routes.map(({ network }) => network),
  ]);
  return (
    addressPools.find((pool) => !usedNetworks.some((network) => overlaps(network, pool))) ??
    addressPools[2]
  );
}
