/**
 * The plan and the checks of `recover`, which continues a cluster that has lost its quorum for good.
 *
 * Terms:
 * - Lost servers are gone permanently. The survivors are `desired.nodes`.
 * - Brick: one server's replica of the GlusterFS volume. It is incomplete if it was never fully filled.
 * - Epoch: a counter in the cluster's record on the volume. An agent that reads a higher epoch
 *   leaves its old Docker Swarm.
 * - `facts` and `status` are the reports of the agents that answer. `contents` has the records on the volume.
 *
 * The caller plans again after each run, so a recovery has two phases. First, the lost bricks are removed, which gives
 * the surviving ones the quorum. Then the epoch is raised, and the plan of `init` builds a new Swarm. If a single
 * server's glusterd has lost its records, the first phase creates the volume again on the old brick.
 *
 * Invariant: a recovery starts only if no lost server answers, and only on a server with a complete
 * brick. The operator may accept an incomplete brick if there is no complete one. A waiting slave
 * without a running brick is a new server, so its answer does not count.
 */

import {
  type Brick,
  finding,
  hasFault,
  hostName,
  type Ip,
  inNoSwarm,
  ipOfHost,
  replicaState,
  type UserError,
} from '@krillmanager/core';
import { checkGlusterVersion, checkRelease } from '../checks/check-node.ts';
import { checkDaemons } from '../checks/check-node-server.ts';
import { hasLostVolumeRecords, refuseLostRecords } from '../checks/check-volume-records.ts';
import { checkBarredBricks } from '../checks/preflight.ts';
import { diffBricks, planBrickRepair } from '../plans/bricks.ts';
import { planInit } from '../plans/plan-init.ts';
import { planNode } from '../plans/plan-node.ts';
import { planBrickRemoval, planStorage } from '../plans/plan-storage.ts';
import { withTlsOptions } from '../plans/plan-storage-tls.ts';
import { planTrust } from '../plans/plan-storage-tls-trust.ts';
import type { Desired } from '../state/desired.ts';
import { hasQuorum } from '../state/layout.ts';
import { isVolumeUnreadable, type Observed } from '../state/observed.ts';
import type { Plan, Step } from '../steps/step.ts';
import type { CommandScope } from './command-scope.ts';

export interface Recovery {
  readonly lost: readonly Ip[];
  /** The lost servers at whose addresses waiting slaves answer. Those answers are not authenticated. */
  readonly reinstalled?: readonly Ip[];
  /** The epoch that begins. Servers that know an older one are out of date. */
  readonly epoch: number;
  /** `--last-copy`: the operator accepts an incomplete brick. */
  readonly isLastBrick?: boolean;
}

export const recovery = (request: Recovery): CommandScope => ({
  plan: (observed, desired) => planRecovery(observed, desired, request),
  check: (observed, desired) => checkRecovery(observed, desired, request),
  // These daemons must answer on this server, or the plan would be wrong.
  asks: ['docker', 'gluster'],
  lost: request.lost,
});

function planRecovery(observed: Observed, desired: Desired, { epoch }: Recovery): Plan {
  const { contents } = observed;
  if (hasLostVolumeRecords(observed))
    return { version: 1, steps: planNewVolume(observed, desired) };
  if (isVolumeUnreadable(observed) || isVolumeLost(observed, desired)) {
    return { version: 1, steps: planVolumeRecovery(observed, desired) };
  }
  const currentCluster = contents?.cluster ?? null;
  // Without a cluster record, there is no epoch to raise.
  if (contents === null || currentCluster === null) return planInit(observed, desired);
  if (hasEpoch(observed, epoch)) return planInit(observed, desired);
  // Plan for the state after `cluster.renew`, when all agents have left the old Swarm.
  const cluster = { ...currentCluster, epoch };
  const stateInNewEpoch: Observed = {
    ...observed,
    swarm: inNoSwarm,
    swarmNodes: [],
    services: [],
    contents: { ...contents, cluster },
  };
  const { steps } = planInit(stateInNewEpoch, desired);
  // `cluster.renew` waits for this server's agent, so the agent is started before it.
  const agentSteps = steps.filter(({ kind }) => kind === 'agent.enable');
  const otherSteps = steps.filter((step) => !agentSteps.includes(step));
  return { version: 1, steps: [...agentSteps, { kind: 'cluster.renew', cluster }, ...otherSteps] };
}

/** Whether both the volume and this server's agent have reached the epoch. */
const hasEpoch = ({ self, contents, status }: Observed, epoch: number): boolean =>
  [contents?.cluster, status.get(self)?.cluster].every((record) => (record?.epoch ?? 0) >= epoch);

/** GlusterFS keeps the files of a brick that was used before. The plan ends with the mount. */
function planNewVolume(observed: Observed, rawDesired: Desired): readonly Step[] {
  const desired = withTlsOptions(observed, rawDesired);
  return [planNode, planTrust, planStorage].flatMap((plan) => plan(observed, desired));
}

function planVolumeRecovery(observed: Observed, desired: Desired): readonly Step[] {
  const { volume } = observed;
  if (volume === null) return [];
  const { name, bricks } = volume;
  const { kept } = diffBricks(volume, observed, desired);
  const lostBricks = bricks.filter((brick) => !kept.includes(brick));
  return [
    // In reverse order, because GlusterFS requires that an arbiter, the last brick, is removed first.
    ...planBrickRemoval(name, lostBricks.toReversed(), bricks.length, desired),
    ...planBrickRepair(observed, desired),
    { kind: 'volume.mount', volume: name },
  ];
}

function checkRecovery(
  observed: Observed,
  desired: Desired,
  request: Recovery,
): readonly UserError[] {
  if (hasLostVolumeRecords(observed)) return checkNewVolume(observed, desired, request);
  const returnedNodes = request.lost.filter((ip) => observed.facts.has(ip));
  if (returnedNodes.length > 0) {
    return finding(`${returnedNodes.join(', ')} answers again`, { hint: notLostHint });
  }
  const nodesWithBrick = request.reinstalled?.filter((ip) => hasRunningBrick(observed, ip)) ?? [];
  if (nodesWithBrick.length > 0) {
    return finding(
      `${nodesWithBrick.join(', ')} is not lost: it answers as a new server, but its brick still runs`,
      {
        hint: 'see which program has port 9655 there, and run "systemctl start krillmanager-agent"; to go on without that server, switch it off first',
      },
    );
  }
  const barredErrors = checkBarredBricks(observed);
  if (barredErrors.length > 0) return barredErrors;
  const brickErrors = checkOwnBrick(observed, desired, request);
  return brickErrors.length > 0 ? brickErrors : checkSurvivors(observed, desired);
}

function checkNewVolume(observed: Observed, desired: Desired, { lost }: Recovery) {
  if (desired.nodes.length + lost.length > 1) return refuseLostRecords(observed, false);
  if (!observed.mounted) return checkSurvivors(observed, desired);
  return finding('the process of the old brick still runs, although glusterd does not know it', {
    hint: 'reboot this server, so that the brick does not get a second one. Then run this command again',
  });
}

/** Whether glusterd or the mount of any survivor reaches a brick of the volume there. */
function hasRunningBrick({ online, status }: Observed, ip: Ip): boolean {
  const isMounted = [...status.values()].some(({ copies }) =>
    copies?.some((copy) => copy.startsWith(`${hostName(ip)}:`)),
  );
  return isMounted || nodesOfBricks(online ?? []).includes(ip);
}

function checkOwnBrick(
  observed: Observed,
  desired: Desired,
  { lost, isLastBrick = false }: Recovery,
): readonly UserError[] {
  const { self, volume } = observed;
  // An arbiter, which is the last brick, has no data.
  const dataBricks = volume?.arbiter ? volume.bricks.slice(0, -1) : volume?.bricks;
  const nodesWithData = nodesOfBricks(dataBricks ?? []).filter((ip) => desired.nodes.includes(ip));
  if (nodesWithData.length === 0) {
    return finding('no server that answers has a brick', {
      hint: 'start a server that has one. Only if that is impossible, form a new cluster with "krillmanager init", and bring a backup back with "krillmanager restore FILE"',
    });
  }
  const completeNodes = nodesWithData.filter((ip) => hasCompleteBrick(observed, ip));
  const eligibleNodes = completeNodes.length === 0 && isLastBrick ? nodesWithData : completeNodes;
  if (eligibleNodes.length === 0) {
    return finding(
      `the brick on ${nodesWithData.join(', ')} was never completely filled, so it may lack any file`,
      {
        hint: `start ${lost.join(' or ')}, and run the command there. If they are lost for good, form a new cluster and restore a backup. Without a backup, --last-copy continues with what is left`,
      },
    );
  }
  if (!eligibleNodes.includes(self)) {
    const shortfall = nodesWithData.includes(self) ? 'no complete brick' : 'no brick';
    return finding(`this server, ${self}, has ${shortfall} of the volume`, {
      hint: `run the command on ${eligibleNodes.join(' or ')}`,
    });
  }
  return checkSurvivingArbiter(observed, desired);
}

/**
 * Beside an arbiter, GlusterFS refuses the files that the last data brick has missed changes of. And
 * glusterd removes no data brick while the volume has an arbiter.
 */
function checkSurvivingArbiter(observed: Observed, desired: Desired): readonly UserError[] {
  const { self, volume, status } = observed;
  const brickNodes = nodesOfBricks(volume?.arbiter ? volume.bricks : []);
  const arbiter = desired.nodes.find((ip) => ip === brickNodes.at(-1));
  const lostNode = brickNodes.find((ip) => !desired.nodes.includes(ip));
  if (arbiter === undefined || lostNode === undefined) return [];
  const isStale = replicaState(self, status) === 'behind' || isKnownIncomplete(observed, self);
  if (!isStale && !isKnownIncomplete(observed, arbiter)) return [];
  const cause = isStale
    ? `the brick on ${self} lacks changes that only ${lostNode} has`
    : 'the arbiter was never completely filled';
  return finding(`${cause}, and GlusterFS cannot drop ${lostNode} while it has an arbiter`, {
    hint: `start ${lostNode}. If it is lost for good, form a new cluster and restore a backup. Or switch off the arbiter ${arbiter} for good, and run this command again: what this brick lacks is then lost`,
  });
}

function checkSurvivors(observed: Observed, desired: Desired): readonly UserError[] {
  return desired.nodes.flatMap((ip) => {
    const nodeFacts = observed.facts.get(ip);
    if (nodeFacts === undefined) return [];
    return [checkRelease, checkDaemons, checkGlusterVersion].flatMap((check) =>
      check(ip, nodeFacts, observed, desired),
    );
  });
}

/** Refuses a recovery if neither the volume nor the Swarm has lost its quorum. */
export function checkRecoveryNeeded(observed: Observed, desired: Desired): readonly UserError[] {
  const isVolumeGone = hasLostVolumeRecords(observed) || isVolumeLost(observed, desired);
  if (isVolumeGone || isSwarmLost(observed)) return [];
  return finding('the cluster has its quorum: there is nothing to recover', { hint: notLostHint });
}

const notLostHint =
  'see "krillmanager status"; "krillmanager init" with another list of servers removes those that are gone';

const isKnownIncomplete = ({ status }: Observed, ip: Ip): boolean =>
  replicaState(ip, status) === 'incomplete';

/** A brick whose agent does not answer counts as neither complete nor incomplete. */
const hasCompleteBrick = (observed: Observed, ip: Ip): boolean =>
  observed.status.has(ip) && !isKnownIncomplete(observed, ip);

/**
 * Whether the surviving bricks cannot form a quorum. Incomplete bricks do not count, because
 * GlusterFS does not fill a brick while another one is down.
 */
function isVolumeLost(observed: Observed, { nodes }: Pick<Desired, 'nodes'>): boolean {
  const bricks = observed.volume?.bricks ?? [];
  const brickNodes = nodesOfBricks(bricks);
  const isSurvivor = (ip: Ip): boolean => nodes.includes(ip);
  const isIncomplete = (ip: Ip): boolean => isKnownIncomplete(observed, ip);
  if (brickNodes.every(isSurvivor)) return false;
  // A readable volume proves the quorum, unless it relies on an incomplete brick.
  const isQuorumInDoubt =
    isVolumeUnreadable(observed) || brickNodes.filter(isSurvivor).some(isIncomplete);
  if (!isQuorumInDoubt) return false;
  const usableBricks = bricks.filter(({ host }) => {
    const ip = ipOfHost(host);
    return ip !== null && isSurvivor(ip) && !isIncomplete(ip);
  });
  return !hasQuorum(usableBricks, bricks);
}

/**
 * On a manager, Docker reports a missing leader, and the agent a leader that accepts no change. On
 * any other node, the Swarm counts as lost if no manager's agent answers.
 */
function isSwarmLost({ self, swarm, status }: Observed): boolean {
  if (swarm.state === 'active' && swarm.manager)
    return swarm.problem !== null || hasFault(status.get(self), 'swarm-no-leader');
  return ![...status.values()].some((nodeStatus) => nodeStatus.swarm === 'manager');
}

const nodesOfBricks = (bricks: readonly Brick[]): readonly Ip[] =>
  bricks.map(({ host }) => ipOfHost(host)).filter((ip) => ip !== null);
