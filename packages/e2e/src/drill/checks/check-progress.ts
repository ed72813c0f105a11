import { minuteMs } from '@krillmanager/core';
import { comebackName, departureName } from '../faults/absence.ts';
import type { Entry, Violation } from '../history.ts';

const timeoutMs = { usual: 45_000, atLeader: 60_000 };
const slowerTimes = 3;

/** How long changes took around one lasting fault, in milliseconds. */
export interface Waits {
  readonly fault: string;
  /** When it struck. */
  readonly atMs: number;
  readonly isAtLeader: boolean;
  readonly before: readonly number[];
  readonly during: number[];
  /** Those of `during` that began after the first minute. */
  readonly late: number[];
}

/** A change that was never served took for ever. */
export function waitsIn(entries: readonly Entry[]): readonly Waits[] {
  const all: Waits[] = [];
  let before: number[] = [];
  let open: Waits | null = null;
  for (const entry of entries) {
    if (entry.kind === 'struck' && entry.leader !== undefined) {
      const { fault, atMs, hosts, leader } = entry;
      // A relapse has no changes of its own before it.
      if (before.length === 0) before = [...(all.at(-1)?.before ?? [])];
      open = { fault, atMs, isAtLeader: hosts.includes(leader), before, during: [], late: [] };
      all.push(open);
    }
    if (entry.kind === 'repaired') [open, before] = [null, []];
    if (entry.kind !== 'timed') continue;
    const ms = entry.isServed ? entry.atMs - entry.beganMs : Number.POSITIVE_INFINITY;
    (open?.during ?? before).push(ms);
    if (open !== null && entry.beganMs >= open.atMs + minuteMs) open.late.push(ms);
  }
  return all;
}

const slowest = (all: readonly number[]): number => Math.max(0, ...all);
const median = (all: readonly number[]): number =>
  all.toSorted((a, b) => a - b)[Math.floor(all.length / 2)] ?? 0;
const seconds = (ms: number): string =>
  Number.isFinite(ms) ? `${(ms / 1000).toFixed(1)} s` : 'for ever';

export const describeWaits = ({ before, during, late }: Waits): string =>
  `a change took ${seconds(median(before))} before, ${seconds(slowest(during))} at worst, and ${seconds(median(late))} after a minute`;

/**
 * Rule 7. Times vary without a fault, too. So medians are compared, and the slowest changes. The few
 * changes before one fault seldom include a slow one, so the slowest is that of all rounds so far.
 */
export function* changesGoOn(entries: readonly Entry[]): Iterable<Violation> {
  let slowestMs = 0;
  for (const { fault, atMs, isAtLeader, before, during, late } of waitsIn(entries)) {
    slowestMs = Math.max(slowestMs, slowest(before));
    const limitMs = isAtLeader ? timeoutMs.atLeader : timeoutMs.usual;
    if (!Number.isFinite(slowest(before)))
      yield { atMs, what: `a change was not served before ${fault}` };
    if (slowest(during) > limitMs) {
      const what = `during ${fault}, a change took ${seconds(slowest(during))}`;
      yield { atMs, what: `${what}, and may take ${seconds(limitMs)}` };
    }
    const comparisons = [
      ['median', median(late), median(before)],
      ['slowest', slowest(late), slowestMs],
    ] as const;
    for (const [name, lateMs, usualMs] of comparisons) {
      if (lateMs <= slowerTimes * usualMs) continue;
      const what = `after a minute of ${fault}, the ${name} change took ${seconds(lateMs)}`;
      yield { atMs, what: `${what}, and ${seconds(usualMs)} without it` };
    }
  }
}

/** A link may be shut out if a fault has struck one of its ends. */
export function* healthyNodesStay(entries: readonly Entry[]): Iterable<Violation> {
  let struck = new Set<string>();
  let absent: readonly string[] = [];
  for (const entry of entries) {
    if (entry.kind === 'struck' && entry.fault === departureName) absent = entry.hosts;
    if (entry.kind === 'struck' && entry.fault === comebackName) absent = [];
    if (entry.kind === 'struck') for (const host of entry.hosts) struck.add(host);
    if (entry.kind === 'settled' && entry.problems.length === 0) struck = new Set(absent);
    if (entry.kind !== 'shut-out' || entry.hosts.some((host) => struck.has(host))) continue;
    const what = `the cluster has shut out a healthy ${entry.part}: ${entry.hosts.join(' and ')}`;
    yield { atMs: entry.atMs, what };
  }
}
