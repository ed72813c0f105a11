// A cause is a failure that may lead to a shut-out by firewall. The picture has each node's health report. `strain`
// is a score that rises with each second in which a probe is overdue. A witness is a node that measures another.
import type { Cause, HealthPicture, HealthReport, Ip } from '@krillmanager/core';
import { failingScore, slowerDiskTimes, slowWriteMs } from '../thresholds.ts';
import { countsForQuorum } from './check-shut-out.ts';

/**
 * All nodes, disks, bricks and links that fail.
 * @param formerCauses the causes of the last call. A node keeps its cause until it is proven healthy
 */
export function findCauses(
  picture: HealthPicture,
  formerCauses: readonly Cause[],
): readonly Cause[] {
  const nodeCauses = picture.nodes.flatMap((ip) => {
    const formerCause = rememberedCause(ip, picture, formerCauses);
    // A stalled disk makes its node unresponsive, too, but is what the operator has to repair.
    return formerCause?.kind === 'disk'
      ? formerCause
      : (measuredCause(ip, picture) ?? formerCause ?? []);
  });
  return [...nodeCauses, ...failingLinks(picture)];
}

/** What the other nodes have measured of this one. One outside all quorums is ignored: it may not use the volume. */
const suspicionsOf = (ip: Ip, picture: HealthPicture) =>
  [...picture.reports]
    .filter(([witness]) => witness !== ip && countsForQuorum(witness, picture))
    .map(([, { suspicions }]) => suspicions.find((each) => each.ip === ip)?.is);

function measuredCause(ip: Ip, picture: HealthPicture): Cause | null {
  const report = picture.reports.get(ip);
  const disk =
    report &&
    (report.disks.find(({ strain }) => strain >= failingScore) ?? slowDisk(ip, report, picture));
  if (disk !== undefined) return { kind: 'disk', nodes: [ip], disk };
  // One witness alone may be the degraded node itself.
  const [kind, ...others] = suspicionsOf(ip, picture);
  const isUnanimous = others.length > 0 && others.every((each) => each === kind);
  if (isUnanimous && (kind === 'unresponsive' || kind === 'flapping')) return { kind, nodes: [ip] };
  return (report?.brick?.strain ?? 0) >= failingScore ? { kind: 'brick', nodes: [ip] } : null;
}

/** The proof of health is the node's own report, and that no witness suspects it any more. */
function rememberedCause(ip: Ip, picture: HealthPicture, causes: readonly Cause[]): Cause | null {
  const cause = causes.find(({ kind, nodes }) => kind !== 'link' && nodes.includes(ip));
  if (cause === undefined) return null;
  const isSilent = !picture.reports.has(ip);
  const isSelfReported = cause.kind === 'disk' || cause.kind === 'brick';
  const isSuspected = !isSelfReported && suspicionsOf(ip, picture).some(Boolean);
  return isSilent || isSuspected ? { ...cause, isSilent } : null;
}

/** Slow only in comparison with all other bricks. A brick that is being filled is busy, not slow. */
function slowDisk(ip: Ip, { disks, brick }: HealthReport, { reports }: HealthPicture) {
  const others = [...reports].flatMap(([other, report]) =>
    other === ip || report.brick === null ? [] : report.disks,
  );
  if (brick?.complete === false || others.length === 0) return undefined;
  const slowest = Math.max(...others.map(({ usualMs }) => usualMs ?? Number.POSITIVE_INFINITY));
  return disks.find(
    ({ usualMs }) => (usualMs ?? 0) >= Math.max(slowWriteMs, slowerDiskTimes * slowest),
  );
}

/** One end is enough, because a link may fail in one direction. */
function failingLinks({ nodes, reports }: HealthPicture): readonly Cause[] {
  const failingEnds = (from: Ip, to: Ip) =>
    reports.get(from)?.links.filter((link) => link.to === to && link.strain >= failingScore) ?? [];
  const isUnheard = (by: Ip, ip: Ip): boolean => reports.get(by)?.unheard.includes(ip) ?? false;
  const causeOf = (one: Ip, other: Ip): readonly Cause[] => {
    const ends = [...failingEnds(one, other), ...failingEnds(other, one)];
    if (ends.length === 0) return [];
    const isSilent = isUnheard(one, other) || isUnheard(other, one);
    // Requests fill a whole packet, and heartbeats are small. If only heartbeats pass, large packets are lost.
    const loses = ends.every((end) => end.isAnswering) ? 'some' : isSilent ? 'all' : 'large';
    return [{ kind: 'link', nodes: [one, other], loses }];
  };
  return nodes.flatMap((one, index) =>
    nodes.slice(index + 1).flatMap((other) => causeOf(one, other)),
  );
}
