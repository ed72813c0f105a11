import { type ClusterSettings, mebibyte } from '@krillmanager/core';
import type { RepositoryStats } from '@krillmanager/krill-api';

export interface Room {
  readonly limits: Pick<ClusterSettings['limits'], 'krillMiB' | 'krillRsyncTreeMiB'>;
  /** Of the volume. */
  readonly freeBytes: number;
  /** The number of serials in the last ten minutes. Nodes keep their snapshots, even on a full disk. */
  readonly serials: number;
}

export interface Oversized {
  readonly publisher: string;
  readonly objects: number;
  readonly size: number;
  /** What it will fill. */
  readonly fills: keyof Room['limits'] | 'disk';
}

type Size = RepositoryStats['publishers'][string];

/** A file in Krill's rsync tree takes whole pages of memory. */
const pageBytes = 4096;
const treeBytes = ({ objects, size }: Size): number => 2 * Math.max(size, objects * pageBytes);
/** Krill has each object several times while it writes a serial (docs/performance.md). */
const memoryFactor = 8;
const memoryBytes = (each: Size): number => memoryFactor * each.size + treeBytes(each);
/** A serial is a snapshot, its compressed copy and an rsync tree. Krill's own files are some more. */
const diskBytes = ({ size }: Size, serials: number): number => 3 * size * (serials + 3);

/** With less, no publisher is the cause of a shortage. */
const minBytes = 16 * mebibyte;

/** The publishers that would not fit any more if they grew to three times their size, largest first. */
export function findOversized(
  publishers: RepositoryStats['publishers'],
  { limits, freeBytes, serials }: Room,
): readonly Oversized[] {
  const all = Object.entries(publishers);
  const left = (limit: number, cost: (each: Size) => number): number =>
    all.reduce((rest, [, each]) => rest - cost(each), limit * mebibyte);
  const resources = [
    ['krillMiB', left(limits.krillMiB, memoryBytes), memoryBytes],
    ['krillRsyncTreeMiB', left(limits.krillRsyncTreeMiB, treeBytes), treeBytes],
    ['disk', freeBytes, (each: Size) => diskBytes(each, serials)],
  ] as const;
  return all
    .toSorted(([, a], [, b]) => memoryBytes(b) - memoryBytes(a))
    .flatMap(([publisher, each]) => {
      const [fills] =
        resources.find(([, room, cost]) => cost(each) > Math.max(minBytes, room / 2)) ?? [];
      return fills ? [{ publisher, objects: each.objects, size: each.size, fills }] : [];
    });
}
