import type { History, HistoryEvent } from '../../status/history.ts';

/** Clocks differ by a little, and each node looks once a minute. */
const sameWindowMs = 120_000;

/** What happened in the cluster, the newest first. Several nodes may have seen the same. */
export function mergeEvents(histories: Iterable<History>): readonly HistoryEvent[] {
  const merged: HistoryEvent[] = [];
  const all = [...histories].flatMap(({ events }) => events);
  for (const event of all.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const at = merged.findLastIndex((other) => isSame(event, other));
    const other = merged[at];
    if (other === undefined) merged.push(event);
    else merged[at] = { ...other, toMs: latest(other.toMs, event.toMs) };
  }
  return endOldKrills(merged).toReversed();
}

/** Other nodes see that a node is away, or that its brick is behind. It reports the rest itself. */
const isSame = (a: HistoryEvent, b: HistoryEvent): boolean =>
  (a.kind === 'away' || a.kind === 'healing') &&
  a.kind === b.kind &&
  a.node === b.node &&
  a.fromMs - (b.toMs ?? Number.POSITIVE_INFINITY) < sameWindowMs;

const latest = (a: number | null, b: number | null) =>
  a === null || b === null ? null : Math.max(a, b);

/** A node that lost its power learns only later that Krill does not run there any more. */
function endOldKrills(events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  const starts = events.filter(({ kind }) => kind === 'krill').map(({ fromMs }) => fromMs);
  return events.map((event) => {
    const next = event.kind === 'krill' && starts.find((fromMs) => fromMs > event.fromMs);
    return next ? { ...event, toMs: Math.min(event.toMs ?? next, next) } : event;
  });
}

/**
 * Since when the cluster has been as it is: well since the last fault or move of Krill, or not well
 * since the first fault that lasts. Null if the histories do not tell.
 */
export function sinceWhen(
  isWell: boolean,
  events: readonly HistoryEvent[],
  histories: Iterable<History>,
): number | null {
  const faults = events.filter(({ kind }) => ['problem', 'away', 'stopped'].includes(kind));
  if (!isWell) {
    const begun = faults.flatMap(({ fromMs, toMs }) => (toMs === null ? [fromMs] : []));
    return begun.length === 0 ? null : Math.min(...begun);
  }
  const krill = events.find(({ kind }) => kind === 'krill')?.fromMs ?? 0;
  const ends = faults.flatMap(({ toMs }) => toMs ?? []);
  const begins = [...histories].map(({ sinceMs }) => sinceMs);
  return begins.length === 0 ? null : Math.max(Math.min(...begins), krill, ...ends);
}
