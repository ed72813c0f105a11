/**
 * Preflight checks for a plan that removes nodes, demotes Swarm managers or moves bricks. A brick
 * is one server's replica of the GlusterFS volume. A leaving node is a member that is no longer
 * configured. A node is reachable if `observed.facts` has its agent's report.
 *
 * Invariant: after the change, a majority of the nodes, of the bricks and of the managers is up.
 */

import { type Brick, finding, ipOfHost, UserError } from '@krillmanager/core';
import {
  diffBricks,
  isOffline,
  isRepairable,
  stoppedBricks,
  wantedBricks,
} from '../plans/bricks.ts';
import { countRemainingManagers } from '../plans/plan-members.ts';
import type { Desired } from '../state/desired.ts';
import { includesBrick, isSameBrick } from '../state/layout.ts';
import { isVolumeUnreadable, leavingNodes, type Observed } from '../state/observed.ts';

export function checkRemoval(observed: Observed, desired: Desired): readonly UserError[] {
  const quorumErrors = checkQuorum(observed, desired);
  const managerErrors = checkManagers(observed, desired);
  // A quorum error already covers the bricks that are down.
  return [
    ...quorumErrors,
    ...managerErrors,
    ...(quorumErrors.length > 0 ? [] : checkBrickMoves(observed, desired)),
    ...checkTieBreaker(observed, desired),
  ];
}

/**
 * When the cluster shrinks to two nodes, the first brick breaks the tie in GlusterFS, and the
 * server that runs the command becomes the only Swarm manager. Both must be the same server.
 * Otherwise the loss of either server would cost a quorum.
 */
function checkTieBreaker(observed: Observed, desired: Desired): UserError[] {
  const { self, nodes } = desired;
  if (nodes.length !== 2 || observed.volume === null || isVolumeUnreadable(observed)) return [];
  if (leavingNodes(observed, desired).length === 0) return [];
  const { kept, added } = diffBricks(observed.volume, observed, desired);
  const [firstBrick] = [...kept, ...added];
  const ip = firstBrick === undefined ? null : ipOfHost(firstBrick.host);
  if (ip === null || ip === self) return [];
  const hint = 'run the command there: the server on which it runs becomes the manager';
  const message = `the only manager of two nodes must be ${ip}, which has the first brick`;
  return finding(message, { hint });
}

/** After a removal, more than half of the nodes and of the bricks must be up. */
function checkQuorum(observed: Observed, desired: Desired): UserError[] {
  const leaving = leavingNodes(observed, desired);
  const { nodes } = desired;
  const bricks = wantedBricks(observed, desired);
  const removesBrick = observed.volume?.bricks.some((brick) => !includesBrick(bricks, brick));
  if (leaving.length === 0 && !removesBrick) return [];
  const change = leaving.length > 0 ? `without ${leaving.join(', ')}` : 'with fewer replicas';
  const checkMajority = (group: string, upCount: number, total: number): UserError[] => {
    if (upCount > total / 2) return [];
    const message = `${change} only ${upCount} of ${total} ${group} would answer, which is no majority`;
    return finding(message, { hint: startServersHint });
  };
  const liveNodes = nodes.filter((ip) => observed.facts.has(ip));
  const nodeErrors = checkMajority('nodes', liveNodes.length, nodes.length);
  const liveBricks = bricks.filter((brick) => isBrickUp(observed, brick));
  const brickErrors = checkMajority('bricks', liveBricks.length, bricks.length);
  const isBrickStateUnknown = observed.volume?.status === 'started' && observed.online === null;
  if (brickErrors.length > 0 && isBrickStateUnknown) {
    const hint = 'it may be busy: run the command again, or see "gluster volume status"';
    return [...nodeErrors, ...finding('glusterd does not say which bricks run', { hint })];
  }
  return [...nodeErrors, ...brickErrors];
}

/** More than half of the remaining managers must answer. Those that are down are demoted first. */
function checkManagers(observed: Observed, desired: Desired): UserError[] {
  const managers = countRemainingManagers(observed, desired);
  const isNobodyDemoted = managers === null;
  if (isNobodyDemoted || managers.answering * 2 > managers.all) return [];
  return finding(
    `only ${managers.answering} of the ${managers.all} remaining Swarm managers would answer, which is no majority`,
    { hint: startServersHint },
  );
}

const startServersHint = 'start the servers that are down, or remove those from the list instead';

/** An existing brick is up if glusterd says so. A planned one counts if its node is reachable. */
function isBrickUp({ facts, online, volume }: Observed, brick: Brick): boolean {
  const exists = volume?.status === 'started' && includesBrick(volume.bricks, brick);
  if (exists) return includesBrick(online ?? [], brick);
  const ip = ipOfHost(brick.host);
  return ip !== null && facts.has(ip);
}

/**
 * Adding a brick, or removing a running one, waits until all bricks are healed. That wait would never
 * end while one of them is down. Only the replacement of a lost brick does not wait.
 */
function checkBrickMoves(observed: Observed, desired: Desired): UserError[] {
  if (observed.volume === null || isVolumeUnreadable(observed)) return [];
  // A brick that is no longer wanted is `lost` if it is offline, and `surplus` if it still runs.
  const { kept, added, lost, surplus } = diffBricks(observed.volume, observed, desired);
  const waitsForHeal = added.length > lost.length || surplus.length > 0;
  // The plan restarts or resets these bricks itself, so they do not block the heal.
  const repairs = stoppedBricks(observed).filter(isRepairable);
  const staysOffline = (brick: Brick): boolean =>
    isOffline(observed, brick) && !repairs.some((repair) => isSameBrick(repair.brick, brick));
  const blockingBricks = waitsForHeal ? kept.filter(staysOffline) : [];
  const unreachableBricks = added.filter((brick) => !isBrickUp(observed, brick));
  const hint = 'start that server or its glusterd, or remove it from the list too';
  const nameOf = ({ host }: Brick): string => ipOfHost(host) ?? host;
  return [
    ...blockingBricks.map(
      (brick) => `the brick on ${nameOf(brick)} does not run, so no brick can be moved`,
    ),
    ...unreachableBricks.map(
      (brick) => `${nameOf(brick)} does not answer, but a brick is to be created there`,
    ),
  ].map((message) => new UserError(message, { hint }));
}
