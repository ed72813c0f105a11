/**
 * Decides whether a node can be taken out of service now, for a drain or a rolling upgrade.
 * "Shut out" means isolated by the cluster for a degraded disk or link.
 *
 * Invariant: if a node in service has no `problems` and no `losses`, then without it
 * - the volume keeps its quorum;
 * - the Swarm keeps its quorum, provided that the node's agent reports its Swarm role;
 * - at least one node serves and one can run Krill, unless the operator has `stopped` the services.
 */

import {
  hasComponent,
  type Ip,
  ipOfHost,
  isShutOut,
  type NodeStatus,
  shutOutIn,
  subjectOf,
  UserError,
} from '@krillmanager/core';
import {
  checkBricks,
  checkManagers,
  isAvailable,
  isNotReplicating,
} from './check-drain-safety-quorum.ts';
import type { DrainView } from './drain-view.ts';

export interface DrainSafety {
  /** Reasons to wait, or to repair something first. */
  readonly problems: readonly UserError[];
  /**
   * Outages that the cluster is too small to avoid. Empty if the node is drained already, because
   * the operator has then accepted them.
   */
  readonly losses: readonly string[];
}

export function checkDrainSafety(node: Ip, view: DrainView): DrainSafety {
  const { problems, losses } = assessOutage(node, view);
  return { problems, losses: view.drained.includes(node) ? [] : losses };
}

/** While something is shut out, the cluster can spare no node outside it. */
export function checkReliance(node: Ip, status: DrainView['status']): readonly UserError[] {
  const shutOut = shutOutIn(status);
  if (shutOut === undefined || shutOut.nodes.includes(node)) return [];
  const message = `the cluster relies on ${node}, because ${subjectOf(shutOut)} is shut out`;
  return [new UserError(message, { hint: 'repair that first: see "krillmanager status"' })];
}

function assessOutage(node: Ip, view: DrainView): DrainSafety {
  if (view.nodes.length < 2) return { problems: [], losses: ['clients get no answers'] };
  const reliance = checkReliance(node, view.status);
  if (reliance.length > 0) return { problems: reliance, losses: [] };
  const bricks = checkBricks(node, view);
  const managers = checkManagers(node, view);
  const missingNodes = new Set([...bricks.missingNodes, ...managers.missingNodes]);
  const losses: string[] = [];
  if (bricks.isIndispensable) losses.push('Krill does not run');
  else if (managers.isIndispensable) losses.push('Krill cannot fail over to another server');
  const problems = [
    ...[...missingNodes].map((ip) => explainAbsence(ip, view)),
    ...bricks.problems,
    ...checkSwarmDrained(node, view),
    ...(missingNodes.size === 0 ? checkServices(node, view, bricks.isIndispensable) : []),
  ];
  return { problems, losses };
}

/** Why a drained node must not be switched off yet; null if it may be. */
export function findDrainBlocker(node: Ip, view: DrainView): string | null {
  const { nodes, status } = view;
  const nodeStatus = status.get(node);
  // A node without a status is off already, unless its brick still runs. In that case only its
  // agent is down, and the volume may depend on the brick.
  const isBrickOnline = view.storage?.online.some(({ host }) => ipOfHost(host) === node);
  if (nodeStatus === undefined)
    return isBrickOnline && !isShutOut(node, status)
      ? `the agent on ${node} does not answer`
      : null;
  const otherNodes = nodes.filter((ip) => ip !== node);
  const needsFailover = otherNodes.length > 0 && !nodeStatus.stopped;
  const hasHealthyKrill = (ip: Ip): boolean => hasComponent(status.get(ip), 'krill');
  if (needsFailover) {
    // Do not wait for Krill to exit on a node that is shut out: a stalled disk may block it forever.
    if (hasHealthyKrill(node) && !isShutOut(node, status)) return `Krill still runs on ${node}`;
    if (!otherNodes.some(hasHealthyKrill)) return 'Krill is starting elsewhere';
  }
  return checkDrainSafety(node, view).problems[0]?.message ?? null;
}

/** An operator may have drained a node with Docker itself. Meanwhile, no other node may go. */
const checkSwarmDrained = (node: Ip, { status }: DrainView): readonly UserError[] =>
  [...new Set([...status.values()].flatMap(({ swarmDrained = [] }) => swarmDrained))]
    .filter((ip) => ip !== node)
    .map(
      (ip) =>
        new UserError(`Docker Swarm starts no Krill on ${ip}`, { hint: 'run "krillmanager init"' }),
    );

function explainAbsence(ip: Ip, view: DrainView): UserError {
  const { status, drained } = view;
  const nodeStatus = status.get(ip);
  if (drained.includes(ip)) {
    return new UserError(`${ip} is drained`, {
      hint: `run "krillmanager undrain ${ip}" first, and wait until its brick is complete`,
    });
  }
  const hint = 'see "krillmanager status"';
  if (nodeStatus === undefined) return new UserError(`${ip} does not answer`, { hint });
  if (isNotReplicating(ip, view))
    return new UserError(`${ip} does not replicate the Swarm's state`, { hint });
  const component = nodeStatus.swarm === 'down' ? 'Docker Swarm' : 'the brick';
  return new UserError(`${component} does not run on ${ip}`, { hint });
}

function checkServices(node: Ip, view: DrainView, isKrillLost: boolean): readonly UserError[] {
  const { nodes, status } = view;
  if (status.get(node)?.stopped) return [];
  const otherNodes = nodes.filter((ip) => ip !== node && isAvailable(ip, view));
  const otherStatuses = otherNodes.flatMap((ip) => status.get(ip) ?? []);
  const hint = 'see "krillmanager status"';
  const problems: UserError[] = [];
  if (!otherStatuses.some(({ serving }) => serving.ready)) {
    problems.push(new UserError('no other server is ready to serve clients', { hint }));
  }
  if (!isKrillLost && !otherStatuses.some(canRunKrill)) {
    problems.push(new UserError('no other server can run Krill', { hint }));
  }
  return problems;
}

function canRunKrill({ swarm, copies, krillRefusal, krillPortTaken }: NodeStatus): boolean {
  const isInSwarm = swarm === 'manager' || swarm === 'worker';
  const hasVolume = copies !== undefined;
  // A supervisor that only waits for something will start Krill later.
  const isRefused = krillRefusal !== undefined && !krillRefusal.waits;
  return isInSwarm && hasVolume && !isRefused && !krillPortTaken;
}
