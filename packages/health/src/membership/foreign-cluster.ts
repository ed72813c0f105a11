import { type ClusterRecord, fault, type PeerReport } from '@krillmanager/core';

/**
 * Reports that a majority of the nodes is in one other cluster or epoch; null if it is not. A node may
 * have been off while its cluster was formed again under the same addresses.
 * @param count the number of all nodes in this node's list
 */
export function foreignClusterFault(
  ownCluster: ClusterRecord,
  reports: readonly PeerReport[],
  count: number,
) {
  const others = reports.flatMap(({ cluster }) => cluster ?? []);
  const majorityCluster = others.find(
    (each) =>
      !isSameEpoch(each, ownCluster) &&
      others.filter((other) => isSameEpoch(each, other)).length > count / 2,
  );
  if (majorityCluster === undefined) return null;
  const [ownText, otherText] =
    majorityCluster.id === ownCluster.id
      ? [`epoch ${ownCluster.epoch}`, `epoch ${majorityCluster.epoch}`]
      : [`cluster ${ownCluster.id}`, `cluster ${majorityCluster.id}`];
  return fault(
    'node-outdated',
    `this server belongs to ${ownText}, but a majority of the nodes to ${otherText}: what it serves is out of date`,
    `run "krillmanager backup" here, because its brick may have the last copy of its keys. If the others' cluster is the right one, run "krillmanager leave --force" here, then add it with "krillmanager init"`,
  );
}

const isSameEpoch = (a: ClusterRecord, b: ClusterRecord): boolean =>
  a.id === b.id && a.epoch === b.epoch;
