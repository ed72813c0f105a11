import { minuteMs, type RepositoryVersion } from '@krillmanager/core';
import type { Entry, Violation } from '../history.ts';

const maxAgeMs = 3 * minuteMs;
const mayHangMs = 20_000;

const nameOf = ({ session, serial }: RepositoryVersion): string => `${session} ${serial}`;

/** Load is no reason to step aside. So a starved node counts like one that a short fault has cut off. */
const isJudged = ({ leader, fault }: Extract<Entry, { fault: string }>): boolean =>
  leader !== undefined && fault !== 'node-starved';

/** When any host first served a successor of each version. A held update replaces nothing. */
function replacementTimes(entries: readonly Entry[]): ReadonlyMap<string, number> {
  const times = new Map<string, number>();
  const sessions = new Set<string>();
  let newest: RepositoryVersion | null = null;
  for (const entry of entries) {
    if (entry.kind !== 'served' || times.has(nameOf(entry))) continue;
    if (newest !== null && nameOf(newest) === nameOf(entry)) continue;
    // The readers of the other hosts may have skipped it.
    const isOlder =
      newest?.session === entry.session
        ? entry.serial < newest.serial
        : sessions.has(entry.session);
    sessions.add(entry.session);
    const replaced = isOlder ? entry : newest;
    if (replaced !== null) times.set(nameOf(replaced), entry.atMs);
    if (!isOlder) newest = entry;
  }
  return times;
}

/** Rule 8. A short fault may cut a node off from all peers, so its time counts from the fault's end. */
export function* contentIsFresh(entries: readonly Entry[]): Iterable<Violation> {
  const replacedAtMs = replacementTimes(entries);
  const shortFaults = new Set<string>();
  const reported = new Set<string>();
  let connectedSinceMs = 0;
  for (const entry of entries) {
    if (entry.kind === 'struck' && !isJudged(entry)) shortFaults.add(entry.fault);
    if (entry.kind === 'repaired' && shortFaults.delete(entry.fault)) connectedSinceMs = entry.atMs;
    if (entry.kind !== 'answered' || shortFaults.size > 0) continue;
    const { atMs, host, serial, transport } = entry;
    const ageMs = atMs - Math.max(replacedAtMs.get(nameOf(entry)) ?? atMs, connectedSinceMs);
    const what = `${host} serves serial ${serial} over ${transport}, three minutes after it was replaced`;
    if (ageMs <= maxAgeMs || reported.has(what)) continue;
    reported.add(what);
    yield { atMs, what };
  }
}

/** Rule 8, too: a degraded node answers or refuses. */
export function* noRequestHangs(entries: readonly Entry[]): Iterable<Violation> {
  let lasting: { readonly fault: string; readonly atMs: number } | null = null;
  for (const entry of entries) {
    if (entry.kind === 'struck') lasting = isJudged(entry) ? entry : null;
    if (entry.kind === 'repaired') lasting = null;
    if (entry.kind !== 'hung' || lasting === null || entry.beganMs <= lasting.atMs + mayHangMs)
      continue;
    const seconds = Math.round((entry.beganMs - lasting.atMs) / 1000);
    yield {
      atMs: entry.atMs,
      what: `a request to ${entry.host} hung, ${seconds} s after ${lasting.fault} began`,
    };
  }
}
