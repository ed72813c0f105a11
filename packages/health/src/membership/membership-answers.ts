/**
 * Concludes from the peers' lists of nodes whether this node is still a member of the cluster. The
 * epoch is a counter that each `recover` raises. Only peers of the newest epoch count.
 */

import type { ClusterRecord, Ip, Membership } from '@krillmanager/core';

/** A peer's cluster and list of `nodes`, and how long ago it read that list on the volume. */
export type Answer = Membership & { readonly from: Ip };

export interface OwnMembership {
  readonly cluster: ClusterRecord;
  readonly self: Ip;
  /** How long ago this node lost the volume, or began to suspect that it is outdated. */
  readonly volumeLostAgoMs: number;
}

export const epochOf = ({ cluster }: Membership): number => cluster?.epoch ?? 0;

/** After a recovery, nodes of an older epoch are out of date themselves. */
function filterNewestEpoch(cluster: ClusterRecord, answers: readonly Answer[]): readonly Answer[] {
  const clusterAnswers = answers.filter((answer) => answer.cluster?.id === cluster.id);
  const newestEpoch = Math.max(cluster.epoch, ...clusterAnswers.map(epochOf));
  return clusterAnswers.filter((answer) => epochOf(answer) === newestEpoch);
}

const canReadVolume = (peer: Answer): peer is Answer & { nodesReadAgoMs: number } =>
  typeof peer.nodesReadAgoMs === 'number';

/**
 * Example: this node lost the volume 60 s ago. A list that the peer read 5 s ago is newer than what
 * this node knows. One from 90 s ago proves nothing: this node may have been added since.
 */
const hasNewerList = (peer: Answer, own: OwnMembership): boolean =>
  canReadVolume(peer) && peer.nodesReadAgoMs < own.volumeLostAgoMs;

/**
 * Finds the answer that proves that this node was removed. It must come from a member with newer
 * knowledge than this node, and no peer may still list this node.
 */
export function findRemoval(own: OwnMembership, answers: readonly Answer[]): Answer | undefined {
  const currentAnswers = filterNewestEpoch(own.cluster, answers);
  if (currentAnswers.some(({ nodes }) => nodes.includes(own.self))) return undefined;
  return currentAnswers.find((answer) => {
    const isFromMember = answer.nodes.includes(answer.from);
    const hasNewerEpoch = epochOf(answer) > own.cluster.epoch;
    return isFromMember && (hasNewerEpoch || hasNewerList(answer, own));
  });
}

/** Whether at least one peer can read the volume, and all such peers list this node. */
export function isListed({ cluster, self }: OwnMembership, answers: readonly Answer[]): boolean {
  const upToDateAnswers = filterNewestEpoch(cluster, answers).filter(canReadVolume);
  return upToDateAnswers.length > 0 && upToDateAnswers.every(({ nodes }) => nodes.includes(self));
}
