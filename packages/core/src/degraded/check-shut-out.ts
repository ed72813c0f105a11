// A shut-out must never cause the outage. Each function returns why one is not safe, or null.
import type { Ip } from '../model/ip.ts';
import {
  type Cause,
  calmStrain,
  failingStrain,
  type HealthPicture,
  type ShutOut,
} from './health-report.ts';

/** The nodes on which the cluster relies meanwhile. */
const othersOf = ({ nodes }: ShutOut, picture: Pick<HealthPicture, 'nodes'>): readonly Ip[] =>
  picture.nodes.filter((ip) => !nodes.includes(ip));

/** The nodes that have to agree, and then set the rules. A degraded node cannot be trusted to act. */
export const votersOf = (shutOut: ShutOut, picture: Pick<HealthPicture, 'nodes'>): readonly Ip[] =>
  shutOut.kind === 'node' ? othersOf(shutOut, picture) : picture.nodes;

/** What has to hold for as long as it lasts. */
export function whyNotKeep(shutOut: ShutOut, picture: HealthPicture): string | null {
  const { nodes, reports, bricks, drained, managers } = picture;
  if (nodes.length < 3) return 'a cluster of fewer than three nodes cannot spare one';
  if (!shutOut.nodes.every((ip) => nodes.includes(ip))) return 'it has left the cluster';
  const absent = votersOf(shutOut, picture).find((ip) => !reports.has(ip));
  if (absent !== undefined) return `${absent} is down, or its agent does not report`;
  if (bricks === null) return 'the list of bricks cannot be read';
  // Without their link, each of its ends still needs a quorum. So either one counts as lost.
  for (const lost of shutOut.nodes) {
    const left = bricks.filter((ip) => ip !== lost);
    const down = left.find((ip) => reports.get(ip)?.brick?.runs !== true);
    if (down !== undefined) return `the brick on ${down} is down`;
    if (left.length * 2 <= bricks.length) return 'the volume would lose its quorum';
    const voting = nodes.filter((ip) => ip !== lost && reports.get(ip)?.isManager);
    if (shutOut.kind !== 'brick' && voting.length * 2 <= managers) {
      return 'the Swarm would lose its quorum';
    }
  }
  const isAllDrained = othersOf(shutOut, picture).every((ip) => drained.includes(ip));
  return shutOut.kind !== 'brick' && isAllDrained ? 'the other nodes are drained' : null;
}

/** What has to hold at its start, too. Later the bricks that stay are the only current ones anyway. */
export function whyNotBegin(
  shutOut: ShutOut,
  picture: HealthPicture,
  causes: readonly Cause[],
): string | null {
  const others = othersOf(shutOut, picture);
  const excused = shutOut.kind === 'node' ? shutOut.nodes : [];
  // If all nodes suffer, one of them still crosses the limit first.
  const strained = others.find((ip) => !isCalm(ip, picture, excused));
  return (
    whyNotKeep(shutOut, picture) ??
    (strained === undefined ? findBehind(others, picture, causes) : `${strained} is slow, too`)
  );
}

/** Whether a node's disks, brick and links answer in time. @param excused links to them do not count */
export function isCalm(ip: Ip, { reports }: HealthPicture, excused: readonly Ip[]): boolean {
  const own = reports.get(ip);
  if (own === undefined) return false;
  const links = [...reports].flatMap(([from, report]) =>
    report.links.filter(
      ({ to }) => [from, to].includes(ip) && !excused.includes(from) && !excused.includes(to),
    ),
  );
  return [...own.disks, own.brick, ...links].every((part) => (part?.strain ?? 0) <= calmStrain);
}

/** A heal needs all bricks. It gets past a slow disk or a bad link, but not past these. */
const blocksHeals = (cause: Cause): boolean =>
  cause.kind === 'disk' ? cause.disk.strain >= failingStrain : cause.kind !== 'link';

/**
 * A brick that stays may lack recent changes, e.g. those of a client that was just reconnecting. Another
 * one that stays has them, because a change needs a quorum. So their heal is awaited only if it can end.
 */
function findBehind(
  others: readonly Ip[],
  { reports, bricks }: HealthPicture,
  causes: readonly Cause[],
): string | null {
  const awaitsHeal = !causes.some(blocksHeals);
  const marks = [...reports.values()].flatMap(({ brick }) => brick?.aheadOf ?? []);
  for (const ip of others.filter((each) => bricks?.includes(each))) {
    const brick = reports.get(ip)?.brick;
    if (!brick?.complete || (awaitsHeal && marks.includes(ip)))
      return `the brick on ${ip} is not healed yet`;
    if (awaitsHeal && brick.aheadOf === null) return `the state of the brick on ${ip} is not known`;
  }
  return null;
}
