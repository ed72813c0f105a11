/**
 * Decides whether a node can be taken out of service now, for a drain or a rolling upgrade.
 *
 * Terms:
 * - Brick: one server's replica of the GlusterFS volume. A heal brings it up to date.
 * - Drained: the operator has taken the node out of service, and may switch it off at any moment.
 * - Shut out: the cluster has isolated the node, because its disk or its link is degraded.
 * - Stopped: the operator has stopped the services, so no other node has to take them over.
 * - Problem: a reason to wait or to repair something first.
 * - Loss: an outage that cannot be avoided, because the cluster is too small.
 *
 * Invariant: if a node that is not drained yet has no problems and no losses, then without it
 * - the volume keeps its quorum;
 * - the Swarm keeps its quorum, provided that the node's agent reports its Swarm role;
 * - unless the services are stopped, at least one node serves, and at least one can run Krill.
 */

import { subjectOf } from '../degraded/degraded-faults.ts';
import { copyState } from '../model/copy-state.ts';
import { type Ip, ipOfHost } from '../model/ip.ts';
import { hasPart, isShutOut, type NodeStatus, shutOutIn } from '../model/node-status.ts';
import { UserError } from '../model/user-error.ts';
import type { Brick, VolumeState } from '../ports/storage-pool.ts';
import { hasQuorum, includesBrick } from './bricks.ts';

export interface DrainView {
  readonly nodes: readonly Ip[];
  readonly drained: readonly Ip[];
  /** Only the nodes whose agent answers have an entry. */
  readonly status: ReadonlyMap<Ip, NodeStatus>;
  /** As glusterd reports it now; null if it does not answer. */
  readonly storage: {
    readonly volume: Pick<VolumeState, 'bricks'>;
    readonly online: readonly Brick[];
    /** The number of files that wait for a heal; null if a brick does not report it. */
    readonly healPending: number | null;
  } | null;
  /** How many Swarm managers the cluster should have. */
  readonly managers: number;
}

export interface DrainSafety {
  readonly problems: readonly UserError[];
  /** Empty if the node is drained already, because the operator has then accepted them. */
  readonly losses: readonly string[];
}

export function checkDrainSafety(node: Ip, view: DrainView): DrainSafety {
  const { problems, losses } = assessOutage(node, view);
  return { problems, losses: view.drained.includes(node) ? [] : losses };
}

function assessOutage(node: Ip, view: DrainView): DrainSafety {
  if (view.nodes.length < 2) return { problems: [], losses: ['clients get no answers'] };
  const shutOut = shutOutIn(view.status);
  if (shutOut !== undefined && !shutOut.nodes.includes(node)) {
    const message = `the cluster relies on ${node}, because ${subjectOf(shutOut)} is shut out`;
    const hint = 'repair that first: see "krillmanager status"';
    return { problems: [new UserError(message, { hint })], losses: [] };
  }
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
  const hasHealthyKrill = (ip: Ip): boolean => hasPart(status.get(ip), 'krill');
  if (needsFailover) {
    // Do not wait for Krill to exit on a node that is shut out: a stalled disk may block it
    // forever.
    if (hasHealthyKrill(node) && !isShutOut(node, status)) return `Krill still runs on ${node}`;
    if (!otherNodes.some(hasHealthyKrill)) return 'Krill is starting elsewhere';
  }
  return checkDrainSafety(node, view).problems[0]?.message ?? null;
}

interface QuorumImpact {
  /** Other nodes that are down or drained, and have to return before this node may go. */
  readonly missingNodes: readonly Ip[];
  /** There is no quorum without this node, even if all others are healthy. */
  readonly isIndispensable: boolean;
}

const isAvailable = (ip: Ip, { status, drained }: DrainView): boolean =>
  status.has(ip) && !drained.includes(ip);

function checkBricks(
  node: Ip,
  view: DrainView,
): QuorumImpact & { readonly problems: readonly UserError[] } {
  const { storage } = view;
  if (storage === null) {
    const hint = 'run "systemctl start glusterd" here';
    const error = new UserError('glusterd does not answer, so the state of the bricks is unknown', {
      hint,
    });
    return { missingNodes: [], isIndispensable: false, problems: [error] };
  }
  const { bricks } = storage.volume;
  const otherBricks = bricks.filter(({ host }) => ipOfHost(host) !== node);
  const hasBrick = otherBricks.length < bricks.length;
  if (!hasBrick) return { missingNodes: [], isIndispensable: false, problems: [] };
  const downBricks = otherBricks.filter((brick) => !isBrickUp(brick, storage.online, view));
  const upBricks = otherBricks.filter((brick) => !downBricks.includes(brick));
  return {
    // Even if the quorum is lost anyway, the bricks that are down have to return first.
    missingNodes: hasQuorum(upBricks, bricks)
      ? []
      : downBricks.flatMap(({ host }) => ipOfHost(host) ?? []),
    isIndispensable: !hasQuorum(otherBricks, bricks),
    problems: checkHeal(node, storage.healPending, view),
  };
}

function isBrickUp(brick: Brick, online: readonly Brick[], view: DrainView): boolean {
  const ip = ipOfHost(brick.host);
  return ip !== null && isAvailable(ip, view) && includesBrick(online, brick);
}

function checkHeal(node: Ip, pendingFiles: number | null, view: DrainView): readonly UserError[] {
  // If anything is shut out here, it includes this node: `assessOutage` has refused the other case.
  const messages = shutOutIn(view.status)
    ? findHealProblemsOfOthers(node, view)
    : findHealProblems(pendingFiles, view);
  const hint = 'wait until the bricks are complete: "krillmanager status" shows it';
  return messages.map((message) => new UserError(message, { hint }));
}

/**
 * For a node that is shut out. GlusterFS's heal count includes the files that this node itself
 * lacks, so the other bricks are judged one by one: `incomplete` was never filled, and `behind`
 * lacks recent changes.
 */
const findHealProblemsOfOthers = (node: Ip, { nodes, status }: DrainView): readonly string[] =>
  nodes
    .filter((ip) => {
      const state = ip === node ? null : copyState(ip, status);
      // Wait for a brick that is behind only if just a link is shut out. If the node's brick is out
      // of the volume altogether, it cannot heal the others, and the wait would never end.
      return state === 'incomplete' || (state === 'behind' && shutOutIn(status)?.kind === 'link');
    })
    .map((ip) => `the brick on ${ip} is not complete yet`);

function findHealProblems(
  pendingFiles: number | null,
  { nodes, status, storage }: DrainView,
): readonly string[] {
  if (pendingFiles) return [`${pendingFiles} files of the volume are not on all bricks yet`];
  // A brick that is down also makes the count unknown, but the quorum check deals with that.
  const isAllUp = storage?.online.length === storage?.volume.bricks.length;
  if (pendingFiles === null && isAllUp) return ['a brick does not say what it lacks'];
  return nodes
    .filter((ip) => copyState(ip, status) === 'incomplete')
    .map((ip) => `the brick on ${ip} is not complete yet`);
}

function checkManagers(node: Ip, view: DrainView): QuorumImpact {
  const { nodes, status } = view;
  const isManager = (ip: Ip): boolean => status.get(ip)?.swarm === 'manager';
  if (!isManager(node)) return { missingNodes: [], isIndispensable: false };
  const managerCount = estimateManagerCount(view);
  const otherNodes = nodes.filter((ip) => ip !== node);
  const availableManagers = otherNodes.filter((ip) => isManager(ip) && isAvailable(ip, view));
  const quorum = Math.floor(managerCount / 2) + 1;
  const isIndispensable = managerCount - 1 < quorum;
  if (isIndispensable || availableManagers.length >= quorum)
    return { missingNodes: [], isIndispensable };
  const isDown = (ip: Ip): boolean => !isAvailable(ip, view) || status.get(ip)?.swarm === 'down';
  return { missingNodes: otherNodes.filter(isDown), isIndispensable };
}

function estimateManagerCount({ nodes, status, managers }: DrainView): number {
  const knownCount = nodes.filter((ip) => status.get(ip)?.swarm === 'manager').length;
  const isAnyUnknown = nodes.some((ip) => (status.get(ip)?.swarm ?? 'down') === 'down');
  // A node with an unknown role may be a manager, so assume at least the configured number.
  return isAnyUnknown ? Math.max(managers, knownCount) : knownCount;
}

/** An operator may have drained a node with Docker itself. Meanwhile, no other node may go. */
const checkSwarmDrained = (node: Ip, { status }: DrainView): readonly UserError[] =>
  [...new Set([...status.values()].flatMap(({ swarmDrained = [] }) => swarmDrained))]
    .filter((ip) => ip !== node)
    .map(
      (ip) =>
        new UserError(`Docker Swarm starts no Krill on ${ip}`, { hint: 'run "krillmanager init"' }),
    );

function explainAbsence(ip: Ip, { status, drained }: DrainView): UserError {
  const nodeStatus = status.get(ip);
  if (drained.includes(ip)) {
    return new UserError(`${ip} is drained`, {
      hint: `run "krillmanager undrain ${ip}" first, and wait until its brick is complete`,
    });
  }
  const hint = 'see "krillmanager status"';
  if (nodeStatus === undefined) return new UserError(`${ip} does not answer`, { hint });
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
