import { type HealthReport, type Ip, type Metric, type ShutOut, single } from '@krillmanager/core';

const scoreHelp = (probe: string): string =>
  `About the seconds for which ${probe} has lately been overdue. At 8 it is degraded.`;

/** @param measured the other nodes that are up and report */
export const healthMetrics = (
  { disks, brick, links }: HealthReport,
  measured: readonly Ip[],
  shutOut: ShutOut | null,
): readonly Metric[] => [
  {
    name: 'disk_write_seconds',
    help: 'The median time of the recent synced writes, by a directory on the disk.',
    samples: disks.map(({ path, usualMs }) => [
      { path },
      usualMs === null ? undefined : usualMs / 1000,
    ]),
  },
  {
    name: 'disk_strain',
    help: scoreHelp('a synced write'),
    samples: disks.map(({ path, strain }) => [{ path }, strain]),
  },
  single('brick_strain', scoreHelp('a ping to the brick'), brick?.runs ? brick.strain : undefined),
  {
    name: 'link_strain',
    help: scoreHelp('a full-size packet to the other node'),
    samples: measured.map((node) => [{ node }, links.find(({ to }) => to === node)?.strain ?? 0]),
  },
  {
    name: 'shut_out',
    help: '1 for a node that is shut out, or whose brick or link is.',
    samples: (shutOut?.nodes ?? []).map((node) => [{ node, kind: shutOut?.kind ?? '' }, 1]),
  },
];
