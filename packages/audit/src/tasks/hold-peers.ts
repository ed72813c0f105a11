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
 * Whether most other nodes already serve the update that this node holds.
 *
 * A node that was down sees many small removals as one large one, and holds what the others have
 * published. A node that joined during the hold publishes without comparing, so it has no vote.
 */
export function isServedByMajority(held: HeldUpdate, self: Ip, statusByNode: Answers): boolean {
  const joinedDuringHold = ({ servingSinceMs = 0 }: NodeStatus): boolean =>
    held.since !== undefined && servingSinceMs > Date.parse(held.since) - toleranceMs;
  const voters = [...statusByNode].filter(([ip, node]) => ip !== self && !joinedDuringHold(node));
  return 2 * voters.filter(([, node]) => servesAtLeast(node, held)).length > voters.length;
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
