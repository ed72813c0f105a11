import { type Desired, isVolumeUnreadable, type Observed } from '../model/cluster.ts';
import { copyState } from '../model/copy-state.ts';
import { type Ip, ipOfHost } from '../model/ip.ts';
import { finding, type UserError } from '../model/user-error.ts';
import type { Brick } from '../ports/storage-pool.ts';
import { inNoSwarm } from '../ports/swarm.ts';
import { diffBricks, planBrickRepair } from './bricks.ts';
import { checkDocker, checkGluster, checkRelease } from './check-node.ts';
import type { CommandScope } from './command-scope.ts';
import { planInit } from './plan-init.ts';
import { planBrickRemoval } from './plan-storage.ts';
import type { Plan, Step } from './step.ts';

/** A cluster goes on without the servers that it lost for good. */
export interface Recovery {
  readonly lost: readonly Ip[];
  /** The epoch that begins. Servers that know an older one are out of date. */
  readonly epoch: number;
  /** The operator goes on with a copy that is not complete, because there is no other. */
  readonly isLastCopy?: boolean;
}

/** The plan of `recover`: the surviving copies, a new epoch, and then what `init` does. */
export const recovery = (wanted: Recovery): CommandScope => ({
  plan: (observed, desired) => planRecovery(observed, desired, wanted),
  check: (observed, desired) => checkRecovery(observed, desired, wanted),
  asks: ['docker', 'gluster'],
  lost: wanted.lost,
});

function planRecovery(observed: Observed, desired: Desired, { epoch }: Recovery): Plan {
  const { contents } = observed;
  if (isVolumeUnreadable(observed) || isVolumeLost(observed, desired)) {
    return { version: 1, steps: regainVolume(observed, desired) };
  }
  const present = contents?.cluster ?? null;
  if (contents === null || present === null || hasEpoch(observed, epoch)) {
    return planInit(observed, desired);
  }
  // With the new epoch, all agents leave the Swarm that lost its managers.
  const cluster = { ...present, epoch };
  const left: Observed = {
    ...observed,
    swarm: inNoSwarm,
    swarmNodes: [],
    services: [],
    contents: { ...contents, cluster },
  };
  const { steps } = planInit(left, desired);
  const enabled = steps.filter(({ kind }) => kind === 'agent.enable');
  const others = steps.filter((step) => !enabled.includes(step));
  return { version: 1, steps: [...enabled, { kind: 'cluster.renew', cluster }, ...others] };
}

/** The volume has this epoch, and this server's agent follows it. */
const hasEpoch = ({ self, contents, status }: Observed, epoch: number): boolean =>
  [contents?.cluster, status.get(self)?.cluster].every((each) => (each?.epoch ?? 0) >= epoch);

/** Without the lost copies, the surviving ones have the quorum. */
function regainVolume(observed: Observed, desired: Desired): readonly Step[] {
  const { volume } = observed;
  if (volume === null) return [];
  const { name, bricks } = volume;
  const { kept } = diffBricks(volume, observed, desired);
  const lost = bricks.filter((brick) => !kept.includes(brick));
  return [
    // GlusterFS removes an arbiter, the last brick, only before the others.
    ...planBrickRemoval(name, lost.toReversed(), bricks.length, desired),
    ...planBrickRepair(observed, desired),
    { kind: 'volume.mount', volume: name },
  ];
}

function checkRecovery(
  observed: Observed,
  desired: Desired,
  { lost, isLastCopy = false }: Recovery,
): readonly UserError[] {
  const { self, facts, volume } = observed;
  const back = lost.filter((ip) => facts.has(ip));
  if (back.length > 0) {
    return finding(`${back.join(', ')} answers again`, { hint: notLost });
  }
  // An arbiter, which is the last brick, has no data.
  const bricks = volume?.arbiter ? volume.bricks.slice(0, -1) : volume?.bricks;
  const holders = holdersOf(bricks ?? []).filter((ip) => desired.nodes.includes(ip));
  if (holders.length === 0) {
    return finding('no server that answers has a brick', {
      hint: 'form a new cluster with "krillmanager init", and bring a backup back with "krillmanager restore FILE"',
    });
  }
  const complete = holders.filter((ip) => !isIncomplete(observed, ip));
  const able = complete.length === 0 && isLastCopy ? holders : complete;
  if (able.length === 0) {
    return finding(
      `the brick on ${holders.join(', ')} was never completely filled, so it may lack any file`,
      {
        hint: `start ${lost.join(' or ')}, and run the command there. If they are lost for good, form a new cluster and restore a backup. Without a backup, --last-copy goes on with what is left`,
      },
    );
  }
  if (!able.includes(self)) {
    const has = holders.includes(self) ? 'no complete brick' : 'no brick';
    return finding(`this server, ${self}, has ${has} of the volume`, {
      hint: `run the command on ${able.join(' or ')}`,
    });
  }
  return desired.nodes.flatMap((ip) => {
    const found = facts.get(ip);
    const checks = found === undefined ? [] : [checkRelease, checkDocker, checkGluster];
    return checks.flatMap((check) => (found ? check(ip, found, observed, desired) : []));
  });
}

/** Why the cluster needs no recovery: most of its managers and copies are up, or may come back. */
export function checkRecoveryNeeded(observed: Observed, desired: Desired): readonly UserError[] {
  if (isVolumeLost(observed, desired) || isSwarmLost(observed)) return [];
  return finding('the cluster has its quorum: there is nothing to recover', { hint: notLost });
}

const notLost =
  'see "krillmanager status"; "krillmanager init" with another list of servers removes those that are gone';

/** If its own agent does not answer, nothing is known of a copy. */
const isIncomplete = ({ status }: Observed, ip: Ip): boolean =>
  !status.has(ip) || copyState(ip, status) === 'incomplete';

/**
 * Most copies were on lost servers, or are not complete: GlusterFS fills no copy while another one is
 * away. Of an even number, the first copy decides.
 */
function isVolumeLost(observed: Observed, { nodes }: Pick<Desired, 'nodes'>): boolean {
  const bricks = observed.volume?.bricks ?? [];
  const holders = holdersOf(bricks);
  if (holders.every((ip) => nodes.includes(ip))) return false;
  const isFilling = holders.some(
    (ip) => nodes.includes(ip) && copyState(ip, observed.status) === 'incomplete',
  );
  if (!isVolumeUnreadable(observed) && !isFilling) return false;
  const kept = holders.map(
    (ip) => nodes.includes(ip) && copyState(ip, observed.status) !== 'incomplete',
  );
  const votes = kept.filter((is) => is).length + (kept[0] ? 0.5 : 0);
  return votes * 2 <= bricks.length;
}

/** A worker learns nothing of its managers, but their agents would answer. */
function isSwarmLost({ swarm, status }: Observed): boolean {
  if (swarm.state === 'active' && swarm.manager) return swarm.problem !== null;
  return ![...status.values()].some((each) => each.swarm === 'manager');
}

const holdersOf = (bricks: readonly Brick[]): readonly Ip[] =>
  bricks.map(({ host }) => ipOfHost(host)).filter((ip) => ip !== null);
