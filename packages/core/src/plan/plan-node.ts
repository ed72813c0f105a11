import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { familyOf, type Ip, type Ipv4Network } from '../model/ip.ts';
import { overlaps } from '../model/prefixes.ts';
import { leavingNodes } from './plan-members.ts';
import type { Step } from './step.ts';

/** This machine comes first: its agent, and the names of all nodes. */
export function planNode(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes } = desired;
  const steps: Step[] = [];
  if (!observed.agentEnabled || !observed.facts.has(self)) {
    steps.push({ kind: 'agent.enable', node: self });
  }
  if (!nodes.every((ip) => observed.named.includes(ip))) {
    // Leaving nodes keep their names until they are gone, because glusterd may call them again.
    const named = [...nodes, ...leavingNodes(observed, desired)];
    steps.push({ kind: 'names.assign', nodes: named });
  }
  return [...steps, ...planFamily(observed, nodes)];
}

/** Creates the Swarm with this server as manager. */
export const planSwarm = (observed: Observed, { self }: Desired): readonly Step[] =>
  // An unreadable volume may say that this server must return to an existing Swarm.
  observed.swarm.state === 'active' || isVolumeUnreadable(observed)
    ? []
    : [{ kind: 'swarm.init', advertise: self, addressPool: swarmAddressPool(observed) }];

/** Debian's glusterd uses IPv4 only, unless it is configured otherwise. */
function planFamily({ facts }: Observed, nodes: readonly Ip[]): readonly Step[] {
  return nodes.flatMap((node): readonly Step[] => {
    const found = facts.get(node)?.gluster?.family ?? familyOf(node);
    const family = familyOf(node);
    return found === family ? [] : [{ kind: 'glusterd.speak', node, family }];
  });
}

/**
 * By default, Docker uses 10.0.0.0/24 for its ingress network, even if the servers are in that
 * network. Docker creates no bridges in the networks below. The last one is for benchmarks only
 * (RFC 2544).
 */
const pools = ['10.255.0.0/16', '172.16.0.0/16', '198.18.0.0/16'] as const;

/** Addresses for the Swarm's own networks. No server is in them or has a route to them. */
function swarmAddressPool({ facts }: Pick<Observed, 'facts'>): Ipv4Network {
  const used = [...facts.values()].flatMap(({ addresses, routes = [] }) => [
    ...addresses,
    ...routes.map(({ network }) => network),
  ]);
  return pools.find((pool) => !used.some((network) => overlaps(network, pool))) ?? pools[2];
}
