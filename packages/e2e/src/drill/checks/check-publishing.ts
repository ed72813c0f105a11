import { minuteMs } from '@krillmanager/core';
import type { Entry, Violation } from '../history.ts';

const limitMs = 5 * minuteMs;

/** Rule 10. The operator's first decision restarts the time, if `status` has asked for it in time. */
export function* krillPublishesAgain(entries: readonly Entry[]): Iterable<Violation> {
  let [sinceMs, isDecided] = [0, false];
  for (const entry of entries) {
    const { atMs } = entry;
    if (entry.kind === 'repaired') [sinceMs, isDecided] = [atMs, false];
    if (entry.kind === 'deciding' && !isDecided && atMs - sinceMs <= limitMs)
      [sinceMs, isDecided] = [atMs, true];
    if (entry.kind !== 'published' || atMs - sinceMs <= limitMs) continue;
    const seconds = Math.round((atMs - sinceMs) / 1000);
    yield { atMs, what: `with a quorum back, a new ROA was served only after ${seconds} s` };
  }
}
