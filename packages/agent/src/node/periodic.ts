import type { Fault } from '@krillmanager/core';

/**
 * Whether this time is less than the limit, both in milliseconds. A negative time means that the
 * clock was set back, so the real time is unknown.
 */
export const isFresh = (agoMs: number, withinMs: number): boolean => agoMs >= 0 && agoMs < withinMs;

/** Milliseconds of CLOCK_MONOTONIC, which all processes and containers of a machine share. */
export const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

/** The shortest time between two starts. */
type Rest<Seen extends unknown[]> = number | ((...seen: NoInfer<Seen>) => number);

/** A check that hangs is not started again. */
export function periodic<Seen extends unknown[]>(
  restMs: Rest<Seen>,
  nowMs: () => number,
  check: (...seen: Seen) => Promise<void>,
): (...seen: Seen) => Promise<void> {
  let startedAtMs = Number.NEGATIVE_INFINITY;
  let runs = false;
  return async (...seen) => {
    const now = nowMs();
    const withinMs = typeof restMs === 'number' ? restMs : restMs(...seen);
    if (runs || isFresh(now - startedAtMs, withinMs)) return;
    startedAtMs = now;
    runs = true;
    await check(...seen).finally(() => {
      runs = false;
    });
  };
}

/**
 * A part of the agent that looks for faults of this node.
 * @param find never fails
 */
export function watch<Seen extends unknown[]>(
  restMs: Rest<Seen>,
  nowMs: () => number,
  find: (...seen: Seen) => Promise<readonly Fault[]>,
) {
  const found = { faults: [] as readonly Fault[] };
  const look = periodic(restMs, nowMs, async (...seen: Seen) => {
    found.faults = await find(...seen);
  });
  return Object.assign(found, { look });
}

/**
 * The same for something that is no fault.
 * @param find never fails
 */
export function watchForNote(
  restMs: number,
  nowMs: () => number,
  find: () => Promise<string | null>,
) {
  const found = { faults: [], note: null as string | null };
  const look = periodic(restMs, nowMs, async () => {
    found.note = await find();
  });
  return Object.assign(found, { look });
}
