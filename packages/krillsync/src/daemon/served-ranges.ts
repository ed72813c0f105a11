/**
 * The versions that this node has served, as ranges of serials. They tell a node that holds an update
 * whether this one has published it from the same starting point, or has only missed the removal.
 *
 * Invariant: a range may be forgotten, but never contains a serial that was skipped.
 */

import type { Version } from '@krillmanager/rrdp/rrdp-root';

export interface ServedRange {
  readonly session: string;
  readonly from: number;
  readonly to: number;
}

export function isServedRange(value: unknown): value is ServedRange {
  const { session, from, to } = Object(value);
  const hasSerials = [from, to].every(Number.isSafeInteger) && from >= 0 && from <= to;
  return typeof session === 'string' && hasSerials;
}

const maxRanges = 100;

export function withServedVersion(
  ranges: readonly ServedRange[],
  { session, serial }: Version,
): readonly ServedRange[] {
  const lastRange = ranges.at(-1);
  if (lastRange?.session === session && (serial === lastRange.to || serial === lastRange.to + 1))
    return ranges.with(-1, { ...lastRange, to: serial });
  return [...ranges, { session, from: serial, to: serial }].slice(-maxRanges);
}
