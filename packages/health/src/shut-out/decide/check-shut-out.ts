/**
 * Decides whether a shut-out is safe: the healthy nodes then block a degraded node, brick or link in their
 * firewalls (docs/adr/0036). The picture is the cluster's layout with each node's health report. Voters are the nodes
 * that have to agree. `strain` is a score that rises while a probe is overdue.
 *
 * Invariant: the remaining nodes have a quorum of the volume and of the Swarm, and current data of every
 * file. Only a node that reports counts as remaining. So the voters have a majority of the bricks, and any
 * two groups of voters share a node.
 */
import type { Cause, HealthPicture, Ip, ShutOut } from '@krillmanager/core';
import { failingScore, healthyScore } from '../thresholds.ts';

/** Whether a node counts for the quorum of the volume or of the Swarm. */
export const countsForQuorum = (ip: Ip, { bricks, reports }: HealthPicture): boolean =>
  bricks?.includes(ip) === true || reports.get(ip)?.isManager === true;

const findRemainingNodes = (shutOut: ShutOut, { nodes, reports }: HealthPicture): readonly Ip[] =>
  nodes.filter((ip) => reports.has(ip) && !shutOut.nodes.includes(ip));

/** A brick or a link needs rules on its own nodes. A degraded node cannot be trusted to act. */
const actingSubjects = ({ kind, nodes }: ShutOut): readonly Ip[] => (kind === 'node' ? [] : nodes);

/** The nodes that have to agree. Each may run the next Krill, which has to know of the shut-out. */
export const votersOf = (shutOut: ShutOut, picture: HealthPicture): readonly Ip[] => [
  ...actingSubjects(shutOut),
  ...findRemainingNodes(shutOut, picture),
];

const describeAbsent = (ip: Ip): string => `${ip} is down, or its agent does not report`;
const describeUnhealed = (ip: Ip): string => `the brick on ${ip} is not healed yet`;

/** The conditions for keeping a shut-out. @returns why it is not safe, or null */
export function whyNotKeep(shutOut: ShutOut, picture: HealthPicture): string | null {
  const { nodes, reports, drained, managers } = picture;
  if (nodes.length < 3) return 'a cluster of fewer than three nodes cannot spare one';
  if (!shutOut.nodes.every((ip) => nodes.includes(ip))) return 'it has left the cluster';
  const silentSubject = actingSubjects(shutOut).find((ip) => !reports.has(ip));
  if (silentSubject !== undefined) return describeAbsent(silentSubject);
  // Without their link, each of its ends still needs a quorum. So either one counts as lost.
  for (const lostNode of shutOut.nodes) {
    const reason = whyVolumeNeeds(lostNode, picture);
    if (reason !== null) return reason;
    const otherManagers = nodes.filter((ip) => ip !== lostNode && reports.get(ip)?.isManager);
    if (shutOut.kind !== 'brick' && otherManagers.length * 2 <= managers)
      return 'the Swarm would lose its quorum';
  }
  const remainingNodes = findRemainingNodes(shutOut, picture);
  const lastData = lastDataBrick(shutOut, picture);
  if (lastData !== undefined && isBehind(lastData, remainingNodes, picture))
    return describeUnhealed(lastData);
  const isAllDrained = remainingNodes.every((ip) => drained.includes(ip));
  return shutOut.kind !== 'brick' && isAllDrained ? 'the other nodes are drained' : null;
}

/** A majority of the bricks has each change. So any majority of complete bricks knows of it. */
function whyVolumeNeeds(lostNode: Ip, { bricks, reports }: HealthPicture): string | null {
  if (bricks === null) return 'the list of bricks cannot be read';
  const otherBricks = bricks.filter((ip) => ip !== lostNode);
  const defects = otherBricks.flatMap((ip) => {
    const brick = reports.get(ip)?.brick;
    if (brick === undefined) return describeAbsent(ip);
    if (!brick?.runs) return `the brick on ${ip} is down`;
    return brick.complete ? [] : describeUnhealed(ip);
  });
  const hasQuorum = (otherBricks.length - defects.length) * 2 > bricks.length;
  return hasQuorum ? null : (defects[0] ?? 'the volume would lose its quorum');
}

/** An arbiter knows of each change, but has no data. So the only brick beside it has to be current. */
function lastDataBrick(shutOut: ShutOut, { bricks, arbiter }: HealthPicture): Ip | undefined {
  const dataBricks = bricks?.filter((ip) => ip !== arbiter && !shutOut.nodes.includes(ip));
  return shutOut.kind !== 'link' && dataBricks?.length === 1 ? dataBricks[0] : undefined;
}

const isBehind = (ip: Ip, witnesses: readonly Ip[], { reports }: HealthPicture): boolean =>
  witnesses.some((witness) => reports.get(witness)?.brick?.aheadOf?.includes(ip));

/** A heal needs all bricks. It can finish despite a slow disk or a bad link, but not with one of these causes. */
const blocksHeals = (cause: Cause): boolean =>
  cause.kind === 'disk' ? cause.disk.strain >= failingScore : cause.kind !== 'link';

/** The conditions for beginning a shut-out. @returns why it is not safe, or null */
export function whyNotBegin(
  shutOut: ShutOut,
  picture: HealthPicture,
  causes: readonly Cause[],
): string | null {
  const reason = whyNotKeep(shutOut, picture);
  if (reason !== null) return reason;
  const members = findRemainingNodes(shutOut, picture).filter((ip) => countsForQuorum(ip, picture));
  // If all nodes are slow, one of them still crosses the limit first.
  const slowNode = members.find((ip) => !isResponsive(ip, picture, shutOut));
  if (slowNode !== undefined) return `${slowNode} is slow, too`;
  // A heal is awaited if it can finish, or if no other brick that stays has the data.
  const lastData = lastDataBrick(shutOut, picture);
  const awaitedBricks = members.filter((ip) => ip === lastData || !causes.some(blocksHeals));
  if (awaitedBricks.length === 0) return null;
  const staleBrick = awaitedBricks.find((ip) => isBehind(ip, picture.nodes, picture));
  if (staleBrick !== undefined) return describeUnhealed(staleBrick);
  const unreadBrick = members.find((ip) => picture.reports.get(ip)?.brick?.aheadOf === null);
  return unreadBrick === undefined ? null : `the state of the brick on ${unreadBrick} is not known`;
}

/** Whether a node's disks, brick and links answer in time. Links to a shut-out node do not count. */
export function isResponsive(ip: Ip, { reports }: HealthPicture, shutOut: ShutOut | null): boolean {
  const ownReport = reports.get(ip);
  if (ownReport === undefined) return false;
  const isOut = (end: Ip): boolean => shutOut?.kind === 'node' && shutOut.nodes.includes(end);
  const links = [...reports].flatMap(([from, report]) =>
    report.links.filter(({ to }) => [from, to].includes(ip) && ![from, to].some(isOut)),
  );
  return [...ownReport.disks, ownReport.brick, ...links].every(
    (component) => (component?.strain ?? 0) <= healthyScore,
  );
}
