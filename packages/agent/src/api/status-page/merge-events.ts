import type { History, HistoryEvent } from '../../status/history.ts';

/** Reports this close together describe one event: clocks differ a little, and each node polls once a minute. */
const sameWindowMs = 120_000;

/** What happened in the cluster, the newest first. Several nodes may have seen the same. */
export function mergeEvents(histories: Iterable<History>): readonly HistoryEvent[] {
  const mergedEvents: HistoryEvent[] = [];
  const allEvents = [...histories].flatMap(({ events }) => events);
  for (const event of allEvents.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const index = mergedEvents.findLastIndex((other) => continues(event, other));
    const other = mergedEvents[index];
    if (other === undefined) mergedEvents.push(event);
    else mergedEvents[index] = { ...other, toMs: laterEnd(other.toMs, event.toMs) };
  }
  return endOldKrills(mergedEvents).toReversed();
}

/** Whether two reports describe one event. Only `away` and `healing` are reported by several nodes. */
const continues = (later: HistoryEvent, earlier: HistoryEvent): boolean =>
  (later.kind === 'away' || later.kind === 'healing') &&
  later.kind === earlier.kind &&
  later.node === earlier.node &&
  later.fromMs - (earlier.toMs ?? Number.POSITIVE_INFINITY) < sameWindowMs;

const laterEnd = (a: number | null, b: number | null) =>
  a === null || b === null ? null : Math.max(a, b);

/** Ends each run of Krill when the next one starts. A node that lost power reports the end of its run too late. */
function endOldKrills(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const starts = events.filter(({ kind }) => kind === 'krill').map(({ fromMs }) => fromMs);
  return events.map((event) => {
    if (event.kind !== 'krill') return event;
    const nextStartMs = starts.find((fromMs) => fromMs > event.fromMs);
    if (nextStartMs === undefined) return event;
    return { ...event, toMs: Math.min(event.toMs ?? nextStartMs, nextStartMs) };
  });
}

/**
 * Since when the cluster has been as it is: healthy since the last fault or failover, or unhealthy
 * since the first fault that lasts. Null if the histories do not tell.
 */
export function stateSinceMs(
  isHealthy: boolean,
  events: readonly HistoryEvent[],
  histories: Iterable<History>,
): number | null {
  const faults = events.filter(({ kind }) => ['problem', 'away', 'stopped'].includes(kind));
  if (!isHealthy) {
    const faultStarts = faults.flatMap(({ fromMs, toMs }) => (toMs === null ? [fromMs] : []));
    return faultStarts.length === 0 ? null : Math.min(...faultStarts);
  }
  const krillStartMs = events.find(({ kind }) => kind === 'krill')?.fromMs ?? 0;
  const faultEnds = faults.flatMap(({ toMs }) => toMs ?? []);
  const historyStarts = [...histories].map(({ sinceMs }) => sinceMs);
  return historyStarts.length === 0
    ? null
    : Math.max(Math.min(...historyStarts), krillStartMs, ...faultEnds);
}
