import type { Desired, Observed } from '../model/cluster.ts';
import { hostName, type Ip } from '../model/ip.ts';
import { isPeer, nodeOf } from '../ports/storage-pool.ts';
import type { SwarmNode } from '../ports/swarm.ts';
import { krillLabel, krillLabelValues } from '../services/krill.ts';
import type { Step } from './step.ts';

/** The steps by which nodes join, and by which they may run Krill. */
export function planMembers(observed: Observed, desired: Desired): readonly Step[] {
  const unavailable = desired.nodes.filter(
    (ip) => (swarmNodeOf(observed, ip)?.availability ?? 'active') !== 'active',
  );
  return [
    ...planJoining(observed, desired),
    ...unavailable.map((node): Step => ({ kind: 'swarm.activate', node })),
    ...planLabels(observed, desired),
  ];
}

/** Every node writes its record, this one too. The token is shared only if other nodes join. */
function planJoining(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes, slaveTimeoutSeconds: deadlineSeconds } = desired;
  const missing = nodes.filter((ip) => swarmNodeOf(observed, ip) === null);
  const open = observed.contents?.joinOpen ?? false;
  const awaiting = missing.map((node): Step => ({ kind: 'member.await', node, deadlineSeconds }));
  if (missing.every((ip) => ip === self)) {
    return open ? [...awaiting, { kind: 'join.close' }] : awaiting;
  }
  return [{ kind: 'join.open', managers: [self], nodes }, ...awaiting, { kind: 'join.close' }];
}

export function planLabels(observed: Observed, desired: Desired): readonly Step[] {
  // Labelled nodes are left alone. The agent of a manager changes the label if a node cannot run
  // Krill, and changes it back later.
  const { self, nodes } = desired;
  const unlabelled = nodes.filter(
    (ip) =>
      swarmNodeOf(observed, ip)?.labels[krillLabel] === undefined && !isKrillKeptOff(desired, ip),
  );
  return unlabelled.map(
    (node): Step => ({
      kind: 'swarm.label',
      node,
      label: krillLabel,
      value:
        node === self && leads(observed, desired) ? krillLabelValues.leads : krillLabelValues.ok,
    }),
  );
}

/** Krill does not run on drained nodes, unless there are no others. */
const isKrillKeptOff = ({ nodes, settings: { drained = [] } }: Desired, ip: Ip): boolean =>
  drained.includes(ip) && nodes.some((node) => !drained.includes(node));

/** Krill first avoids the Swarm's leader, so that the loss of one server never affects both. */
const leads = ({ swarm }: Observed, { nodes }: Desired): boolean =>
  // The node that creates the Swarm leads it.
  (swarm.state === 'inactive' || swarm.leader) && nodes.length > 2;

/** Demotes the leaving managers, and those above the desired number. */
const planDemotions = (observed: Observed, desired: Desired): readonly Step[] =>
  demotedNodes(observed, desired).map((node): Step => ({ kind: 'swarm.demote', node }));

/** Managers that are down come first: while they count, the Swarm tolerates fewer losses. */
function demotedNodes(observed: Observed, desired: Desired): readonly Ip[] {
  const { self, nodes, managers } = desired;
  const manages = (ip: Ip): boolean => swarmNodeOf(observed, ip)?.role === 'manager';
  // More managers than desired slow down every agreement. This node stays a manager.
  const surplus = Math.max(0, staying(observed, desired).length - managers);
  const others = nodes.filter((ip) => ip !== self && manages(ip)).toReversed();
  const spare = downFirst(observed, others).slice(0, surplus);
  return downFirst(observed, [...leavingNodes(observed, desired).filter(manages), ...spare]);
}

function downFirst(observed: Observed, nodes: readonly Ip[]): readonly Ip[] {
  const isDown = (ip: Ip): boolean => swarmNodeOf(observed, ip)?.ready === false;
  return [...nodes.filter(isDown), ...nodes.filter((ip) => !isDown(ip))];
}

/** How many managers remain, and how many of these answer; null if no manager is demoted. */
export function countRemainingManagers(observed: Observed, desired: Desired) {
  const demoted = demotedNodes(observed, desired).map((ip) => swarmNodeOf(observed, ip)?.id);
  if (demoted.length === 0) return null;
  const left = staying(observed, desired).filter(({ id }) => !demoted.includes(id));
  const promoted = planPromotions(observed, desired).length;
  const ready = left.filter((node) => node.ready);
  return { all: left.length + promoted, answering: ready.length + promoted };
}

/** Promotes the missing managers, which takes about a second each. */
export function planPromotions(observed: Observed, desired: Desired): readonly Step[] {
  const { self, nodes, managers } = desired;
  const lacking = Math.max(0, managers - Math.max(1, staying(observed, desired).length));
  // This node is, or becomes, a manager anyway. A node that is down cannot become one.
  const candidates = nodes.filter((ip) => {
    const node = swarmNodeOf(observed, ip);
    return ip !== self && node?.role !== 'manager' && node?.ready !== false;
  });
  return candidates.slice(0, lacking).map((node): Step => ({ kind: 'swarm.promote', node }));
}

function staying(observed: Observed, desired: Desired): readonly SwarmNode[] {
  const leaving = leavingNodes(observed, desired).map((ip) => swarmNodeOf(observed, ip)?.id);
  const managing = observed.swarmNodes.filter(({ role }) => role === 'manager');
  return managing.filter(({ id }) => !leaving.includes(id));
}

function swarmNodeOf(observed: Observed, ip: Ip): SwarmNode | null {
  const record = observed.contents?.members.get(ip);
  return observed.swarmNodes.find(({ id }) => id === record?.swarmNodeId) ?? null;
}

/** Moves Krill off leaving and drained nodes. Demotes leaving ones while the Swarm has a quorum. */
export const planDrain = (observed: Observed, desired: Desired): readonly Step[] => [
  ...planKrillEvacuation(observed, desired),
  ...planDemotions(observed, desired),
];

export function planKrillEvacuation(observed: Observed, desired: Desired): readonly Step[] {
  const drained = desired.nodes.filter((ip) => isKrillKeptOff(desired, ip));
  return [...leavingNodes(observed, desired), ...drained]
    .filter((ip) => swarmNodeOf(observed, ip)?.labels[krillLabel] !== undefined)
    .map((node): Step => ({ kind: 'krill.vacate', node }));
}

/** Completes the removals that an earlier run began, before anything else moves. */
export const planUnfinishedRemovals = (observed: Observed, desired: Desired): readonly Step[] =>
  evictedNodes(observed, desired).flatMap((node) => planNodeRemoval(observed, node));

/** Removes the leaving nodes, then their right to mount, when nothing depends on them any more. */
export function planLeaving(observed: Observed, desired: Desired): readonly Step[] {
  const leaving = leavingNodes(observed, desired);
  if (leaving.length === 0) return [];
  const gone = evictedNodes(observed, desired);
  return [
    ...leaving
      .filter((node) => !gone.includes(node))
      .flatMap((node) => planNodeRemoval(observed, node)),
    ...shutOut(desired),
    { kind: 'names.assign', nodes: desired.nodes },
  ];
}

/**
 * Sets the option whatever was observed. The first steps of this plan extend it, and so does
 * GlusterFS when a lost copy is replaced.
 */
function shutOut({ volume }: Desired): readonly Step[] {
  const allowed = volume.options['auth.allow'];
  if (allowed === undefined) return [];
  return [{ kind: 'volume.set', volume: volume.name, options: { 'auth.allow': allowed } }];
}

function planNodeRemoval(observed: Observed, node: Ip): readonly Step[] {
  const steps: Step[] = [];
  const member = swarmNodeOf(observed, node);
  const answers = observed.facts.has(node);
  if (answers) steps.push({ kind: 'node.evict', node, destructive: true });
  if (member !== null) {
    steps.push({ kind: 'swarm.remove', node, nodeId: member.id, destructive: true });
  }
  // In any state: a peer that was rejected while it joined must be removed too.
  const peer = observed.peers.find((each) => isPeer(each, node));
  if (peer !== undefined) {
    const host = peer.hosts[0] ?? hostName(node);
    const up = peer.connected || member?.ready === true;
    const silent = answers ? {} : ({ silent: up ? 'up' : 'down' } as const);
    steps.push({ kind: 'pool.detach', node, host, ...silent, destructive: true });
  }
  steps.push({ kind: 'member.forget', node });
  return steps;
}

/**
 * Nodes that still exist but are no longer configured. They are searched in the settings, in the
 * records on the volume and in the pool. So a removal that was interrupted anywhere is found and
 * completed. A peer that never was a node is not removed.
 */
export function leavingNodes(
  { contents, peers }: Pick<Observed, 'contents' | 'peers'>,
  { nodes }: Pick<Desired, 'nodes'>,
): readonly Ip[] {
  const known = [
    ...(contents?.settings?.nodes ?? []),
    ...(contents?.members.keys() ?? []),
    ...peers.map(nodeOf).filter((ip) => ip !== null),
  ];
  return [...new Set(known)].filter((ip) => !nodes.includes(ip)).sort();
}

/**
 * Leaving nodes that an earlier run evicted, and that hold no copy any more. They learn no new
 * names. While they are in the pool, no copy can be created on a server that they cannot reach.
 */
export const evictedNodes = (observed: Observed, desired: Desired): readonly Ip[] =>
  leavingNodes(observed, desired).filter(
    (ip) =>
      observed.contents?.evicted.includes(ip) === true &&
      !observed.volume?.bricks.some(({ host }) => host === hostName(ip)),
  );
