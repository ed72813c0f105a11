import type { Ip } from '../model/ip.ts';
import {
  type DiskHealth,
  failingStrain,
  type HealthPicture,
  type HealthReport,
} from './health-report.ts';

/** One degraded part. A link has two nodes, in the order of the cluster's list. */
export type Cause = { readonly nodes: readonly Ip[] } & (
  | { readonly kind: 'disk'; readonly disk: DiskHealth }
  | { readonly kind: 'brick' }
  | { readonly kind: 'link'; readonly loses: 'all' | 'large' | 'some' }
);

/** A ROA needs dozens of synced writes in turn. A spinning disk takes a tenth of this for one. */
const slowMs = 300;
const slowerTimes = 10;

/** All disks, bricks and links that fail. */
export function findCauses(picture: HealthPicture): readonly Cause[] {
  const { nodes, reports } = picture;
  const ofNodes = nodes.flatMap((ip): readonly Cause[] => {
    const report = reports.get(ip);
    if (report === undefined) return [];
    const disk =
      report.disks.find(({ strain }) => strain >= failingStrain) ?? slowDisk(ip, report, picture);
    if (disk !== undefined) return [{ kind: 'disk', nodes: [ip], disk }];
    return (report.brick?.strain ?? 0) >= failingStrain ? [{ kind: 'brick', nodes: [ip] }] : [];
  });
  return [...ofNodes, ...failingLinks(picture)];
}

/** Slow only in comparison with all other nodes. A brick that is being filled is busy, not slow. */
function slowDisk(ip: Ip, { disks, brick }: HealthReport, { reports }: HealthPicture) {
  const others = [...reports].flatMap(([other, report]) => (other === ip ? [] : report.disks));
  if (brick?.complete === false || others.length === 0) return undefined;
  const slowest = Math.max(...others.map(({ usualMs }) => usualMs ?? Number.POSITIVE_INFINITY));
  return disks.find(({ usualMs }) => (usualMs ?? 0) >= Math.max(slowMs, slowerTimes * slowest));
}

/** One end is enough, because a link may fail in one direction. */
function failingLinks({ nodes, reports }: HealthPicture): readonly Cause[] {
  const failing = (from: Ip, to: Ip) =>
    reports.get(from)?.links.filter((link) => link.to === to && link.strain >= failingStrain) ?? [];
  const isUnheard = (by: Ip, ip: Ip): boolean => reports.get(by)?.unheard.includes(ip) ?? false;
  const causeOf = (one: Ip, other: Ip): readonly Cause[] => {
    const ends = [...failing(one, other), ...failing(other, one)];
    if (ends.length === 0) return [];
    const isSilent = isUnheard(one, other) || isUnheard(other, one);
    const loses = ends.every((end) => end.isAnswering) ? 'some' : isSilent ? 'all' : 'large';
    return [{ kind: 'link', nodes: [one, other], loses }];
  };
  return nodes.flatMap((one, at) => nodes.slice(at + 1).flatMap((other) => causeOf(one, other)));
}
