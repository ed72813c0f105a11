/**
 * Checks whether GlusterFS and Swarm keep their quorums without one node, and whether
 * a heal has to finish first. "Shut out" means isolated by the cluster for a degraded disk or link.
 *
 * Invariant: another node counts towards a quorum only if its agent answers and it is not drained.
 */

import {
  type Brick,
  hasFault,
  type Ip,
  ipOfHost,
  replicaState,
  shutOutIn,
  UserError,
} from '@krillmanager/core';
import { hasQuorum, includesBrick } from '../state/layout.ts';
import type { DrainView } from './drain-view.ts';

interface QuorumImpact {
  /** Other nodes that are down or drained, and have to return before this node may go. */
  readonly missingNodes: readonly Ip[];
  /** There is no quorum without this node, even if all others are healthy. */
  readonly isIndispensable: boolean;
}

export const isAvailable = (ip: Ip, { status, drained }: DrainView): boolean =>
  status.has(ip) && !drained.includes(ip);

/** Such a manager votes in elections, but helps to commit no change. */
export const isNotReplicating = (ip: Ip, { status }: DrainView): boolean =>
  hasFault(status.get(ip), 'swarm-not-replicated');

export function checkBricks(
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
  // If anything is shut out here, it includes this node: the caller has refused the other case.
  const messages = shutOutIn(view.status)
    ? findHealProblemsOfOthers(node, view)
    : findHealProblems(pendingFiles, view);
  const hint = 'wait until the bricks are complete: "krillmanager status" shows it';
  return messages.map((message) => new UserError(message, { hint }));
}

/**
 * For a node that is shut out. GlusterFS's heal count includes the files that this node itself lacks, so the other
 * bricks are judged one by one: `incomplete` was never filled, and `behind` lacks recent changes.
 */
const findHealProblemsOfOthers = (node: Ip, { nodes, status }: DrainView): readonly string[] =>
  nodes
    .filter((ip) => {
      const state = ip === node ? null : replicaState(ip, status);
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
    .filter((ip) => replicaState(ip, status) === 'incomplete')
    .map((ip) => `the brick on ${ip} is not complete yet`);
}

export function checkManagers(node: Ip, view: DrainView): QuorumImpact {
  const { nodes, status } = view;
  const isManager = (ip: Ip): boolean => status.get(ip)?.swarm === 'manager';
  if (!isManager(node)) return { missingNodes: [], isIndispensable: false };
  const managerCount = estimateManagerCount(view);
  const otherNodes = nodes.filter((ip) => ip !== node);
  const isDown = (ip: Ip): boolean =>
    !isAvailable(ip, view) || status.get(ip)?.swarm === 'down' || isNotReplicating(ip, view);
  const availableManagers = otherNodes.filter((ip) => isManager(ip) && !isDown(ip));
  const quorum = Math.floor(managerCount / 2) + 1;
  const isIndispensable = managerCount - 1 < quorum;
  if (isIndispensable || availableManagers.length >= quorum)
    return { missingNodes: [], isIndispensable };
  return { missingNodes: otherNodes.filter(isDown), isIndispensable };
}

function estimateManagerCount({ nodes, status, managers }: DrainView): number {
  const knownCount = nodes.filter((ip) => status.get(ip)?.swarm === 'manager').length;
  const isAnyUnknown = nodes.some((ip) => (status.get(ip)?.swarm ?? 'down') === 'down');
  // A node with an unknown role may be a manager, so assume at least the configured number.
  return isAnyUnknown ? Math.max(managers, knownCount) : knownCount;
}
