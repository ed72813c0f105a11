// Estimates how much memory and disk space each publisher costs, and finds those that are about to
// exhaust one of them.
import { mebibyte } from '@krillmanager/core';
import type { RepositoryStats } from '@krillmanager/krill-api';

export interface Room {
  /** `krillRsyncTreeMiB` is absent if Krill writes no rsync tree. */
  readonly limits: { readonly krillMiB: number; readonly krillRsyncTreeMiB?: number };
  /** The free space on the volume. */
  readonly freeBytes: number;
  /** The number of serials in the last ten minutes. Nodes keep their snapshots, even on a full disk. */
  readonly serials: number;
}

export interface OversizedPublisher {
  readonly publisher: string;
  readonly objects: number;
  readonly size: number;
  /** The resource that the publisher will exhaust. */
  readonly fills: keyof Room['limits'] | 'disk';
}

type PublisherSize = RepositoryStats['publishers'][string];

/** A file in Krill's rsync tree takes whole pages of memory. */
const pageBytes = 4096;
const treeBytes = ({ objects, size }: PublisherSize): number =>
  2 * Math.max(size, objects * pageBytes);
/** Krill holds each object in memory several times while it writes a serial (docs/performance.md). */
const memoryFactor = 8;
const heapBytes = ({ size }: PublisherSize): number => memoryFactor * size;
/**
 * Each serial takes a snapshot, its compressed copy and an rsync tree. Krill's own files count as three
 * more serials.
 */
const diskBytes = ({ size }: PublisherSize, serials: number): number => 3 * size * (serials + 3);

/** A publisher that needs less than this is never blamed for a shortage. */
const minBytes = 16 * mebibyte;

/** Nor is a publisher that needs less than this share of the total. */
const minShare = 0.2;
/** The whole repository is reported from this share of a limit on. */
const fullShare = 0.8;

const totalOf = (
  publishers: RepositoryStats['publishers'],
  cost: (each: PublisherSize) => number,
): number => Object.values(publishers).reduce((sum, each) => sum + cost(each), 0);

function memoryLimits({ krillMiB, krillRsyncTreeMiB }: Room['limits']) {
  const total = { key: 'krillMiB', bytes: krillMiB * mebibyte, cost: heapBytes } as const;
  if (krillRsyncTreeMiB === undefined) return [total];
  return [
    { ...total, cost: (each: PublisherSize) => heapBytes(each) + treeBytes(each) },
    { key: 'krillRsyncTreeMiB', bytes: krillRsyncTreeMiB * mebibyte, cost: treeBytes },
  ] as const;
}

/** The publishers that would not fit any more if they grew to three times their size, largest first. */
export function findOversized(
  publishers: RepositoryStats['publishers'],
  { limits, freeBytes, serials }: Room,
): readonly OversizedPublisher[] {
  const diskCost = (each: PublisherSize) => diskBytes(each, serials);
  const disk = { key: 'disk', bytes: freeBytes, cost: diskCost } as const;
  const resources = [...memoryLimits(limits), disk].map(({ key, bytes, cost }) => {
    const total = totalOf(publishers, cost);
    const room = key === 'disk' ? bytes : bytes - total;
    // Tripling adds twice a publisher's cost, so that cost may be half of the free room.
    return { fills: key, cost, maxCost: Math.max(minBytes, minShare * total, room / 2) };
  });
  return Object.entries(publishers)
    .toSorted(([, a], [, b]) => b.size - a.size)
    .flatMap(([publisher, each]) => {
      const fills = resources.find(({ cost, maxCost }) => cost(each) > maxCost)?.fills;
      return fills ? [{ publisher, objects: each.objects, size: each.size, fills }] : [];
    });
}

export type OutgrownLimits = NonNullable<ReturnType<typeof findOutgrown>>;

/** The limits that all publishers together nearly fill; undefined if there is none. */
export function findOutgrown(publishers: RepositoryStats['publishers'], limits: Room['limits']) {
  const needs = memoryLimits(limits).flatMap(({ key, bytes, cost }) => {
    const total = totalOf(publishers, cost);
    return total > fullShare * bytes ? [{ key, mebibytes: total / mebibyte }] : [];
  });
  if (needs.length === 0) return undefined;
  return {
    needs,
    objects: totalOf(publishers, ({ objects }) => objects),
    size: totalOf(publishers, ({ size }) => size),
  };
}
