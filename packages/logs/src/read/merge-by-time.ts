import { within } from '@krillmanager/host';

/** A lane buffers one source's latest batch. `next` is its first unread entry; `open` is false once the source ends. */
interface Lane<T> {
  entries: readonly T[];
  next: number;
  arrivedAt: number;
  open: boolean;
  /** Lets the source continue. */
  resume: () => void;
}

interface Merge<T> {
  readonly sources: readonly AsyncIterable<readonly T[]>[];
  /** How long an entry waits for an older one of another source; Infinity: until its end. */
  readonly timeoutMs: number;
  readonly failed: (source: AsyncIterable<readonly T[]>, error: unknown) => void;
}

/** The maximum of entries returned together, because the reader may want to write between them. */
const maxBatchSize = 1000;

/** Merges all entries by time, as far as they arrive in time. */
export async function* mergeByTime<T extends { readonly at: string }>(merge: Merge<T>) {
  const { sources, timeoutMs, failed } = merge;
  let wake = Promise.withResolvers<void>();
  const readerGone = new AbortController();
  const lanes = sources.map((source): Lane<T> => {
    const lane = { entries: [], next: 0, arrivedAt: 0, open: true, resume: () => undefined };
    fill(lane, source, () => wake.resolve(), readerGone.signal).catch(
      (error: unknown) => readerGone.signal.aborted || failed(source, error),
    );
    return lane;
  });
  try {
    while (lanes.some(({ open }) => open)) {
      const batch = takeOldest(lanes, performance.now() - timeoutMs);
      if (batch.length > 0) yield batch;
      else {
        await awaitWake(wake.promise, remainingMs(lanes, timeoutMs));
        wake = Promise.withResolvers<void>();
      }
    }
  } finally {
    readerGone.abort();
    for (const { resume } of lanes) resume();
  }
}

/** The source continues when all its entries were read. */
async function fill<T>(
  lane: Lane<T>,
  source: AsyncIterable<readonly T[]>,
  wake: () => void,
  readerGone: AbortSignal,
): Promise<void> {
  try {
    for await (const entries of source) {
      if (readerGone.aborted) return;
      if (entries.length === 0) continue;
      const { promise, resolve } = Promise.withResolvers<void>();
      Object.assign(lane, { entries, next: 0, arrivedAt: performance.now(), resume: resolve });
      wake();
      await promise;
    }
  } finally {
    lane.open = false;
    wake();
  }
}

/**
 * The oldest entries in order. It stops if a source without entries may still deliver an older one,
 * unless the entry came before `lateAt`.
 */
function takeOldest<T extends { readonly at: string }>(
  lanes: readonly Lane<T>[],
  lateAt: number,
): readonly T[] {
  const taken: T[] = [];
  while (taken.length < maxBatchSize) {
    const oldest = oldestOf(lanes);
    const entry = oldest?.entries[oldest.next];
    if (oldest === null || entry === undefined) break;
    const isAnyLaneEmpty = lanes.some(({ open, entries, next }) => open && next >= entries.length);
    if (isAnyLaneEmpty && oldest.arrivedAt > lateAt) break;
    taken.push(entry);
    oldest.next += 1;
    if (oldest.next === oldest.entries.length) oldest.resume();
  }
  return taken;
}

function oldestOf<T extends { readonly at: string }>(lanes: readonly Lane<T>[]): Lane<T> | null {
  let oldest: Lane<T> | null = null;
  let first: string | null = null;
  for (const lane of lanes) {
    const at = lane.entries[lane.next]?.at;
    if (at !== undefined && (first === null || at < first)) {
      oldest = lane;
      first = at;
    }
  }
  return oldest;
}

/** The time until the first waiting entry has waited long enough. */
function remainingMs<T>(lanes: readonly Lane<T>[], timeoutMs: number): number {
  const waiting = lanes.filter(({ entries, next }) => next < entries.length);
  const arrivedAt = Math.min(...waiting.map((lane) => lane.arrivedAt));
  return Math.max(0, arrivedAt + timeoutMs - performance.now());
}

const awaitWake = (wake: Promise<void>, timeoutMs: number): Promise<unknown> =>
  timeoutMs === Infinity ? wake : within(timeoutMs, wake);
