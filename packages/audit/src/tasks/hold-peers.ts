/**
 * A node holds back an update that removes many ROAs. These functions tell from the status of all
 * nodes whether the others have published it, and which node (the decider) reviews it otherwise.
 */

import type { Answers, HeldUpdate, Ip, NodeStatus, RepositoryVersion } from '@krillmanager/core';

export const servesAtLeast = (
  node: Pick<NodeStatus, 'session' | 'serial'> | null,
  version: RepositoryVersion,
) => node?.session === version.session && (node.serial ?? 0) >= version.serial;

/** The clocks differ by a little, and so do the moments at which the nodes see a serial. */
const toleranceMs = 5000;

/**
 * Whether the other nodes have rightly published the update that this node holds.
 *
 * A node that was down sees many small removals as one large one, and holds what the others have
 * published. A node that joined or lost its content during the hold may have published without
 * comparing, so it has no vote.
 *
 * A node that was down may also have missed both the addition and the removal, and a silent node may
 * hold. So without a majority of all nodes, one voter must have served the same version as this node.
 */
export function isPublishedByPeers(
  held: HeldUpdate,
  nodes: readonly Ip[],
  self: Ip,
  statusByNode: Answers,
): boolean {
  const joinedDuringHold = ({ servingSinceMs }: NodeStatus): boolean =>
    held.since !== undefined && servingSinceMs > Date.parse(held.since) - toleranceMs;
  const voters = [...statusByNode].filter(([ip, node]) => ip !== self && !joinedDuringHold(node));
  const supporters = voters.flatMap(([, node]) => (servesAtLeast(node, held) ? [node] : []));
  if (2 * supporters.length <= voters.length) return false;
  if (2 * supporters.length > nodes.length) return true;
  const { session, serial = null } = statusByNode.get(self) ?? {};
  return (
    serial !== null &&
    supporters
      .flatMap(({ servedRanges = [] }) => servedRanges)
      .some((range) => range.session === session && range.from <= serial && serial <= range.to)
  );
}

/**
 * Candidates hold the update, can read the volume (they report `copies`), and run this node's
 * release. The one that serves the highest serial wins, and the order of `nodes` breaks a tie. The
 * task scheduler cannot elect the decider, because it does not know serials.
 */
export function electDecider(
  nodes: readonly Ip[],
  self: Ip,
  statusByNode: Answers,
): Ip | undefined {
  const canDecide = (ip: Ip): boolean => {
    const { held, copies, release } = statusByNode.get(ip) ?? {};
    return (
      held !== undefined && copies !== undefined && release === statusByNode.get(self)?.release
    );
  };
  const serialOf = (ip: Ip): number => statusByNode.get(ip)?.serial ?? 0;
  return nodes.filter(canDecide).toSorted((a, b) => serialOf(b) - serialOf(a))[0];
}
