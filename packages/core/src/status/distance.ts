import type { Ip } from '../base/ip.ts';

/** At this round trip, a ROA takes about three times as long as in one room (docs/performance.md). */
const farMs = 10;
/** The sequential round trips of Krill and krillsync until the last node serves a new ROA. */
const roundTripsOfRoa = 250;

/** What it costs that these servers are far away; null if none is. @param roundTrips in ms */
export function describeDistance(roundTrips: ReadonlyMap<Ip, number>): string | null {
  const far = [...roundTrips].filter(([, ms]) => ms >= farMs);
  if (far.length === 0) return null;
  // Rounded to 5 ms, so that the note does not change with each check.
  const ms = Math.round(Math.max(...far.map(([, each]) => each)) / 5) * 5;
  const seconds = Math.round((ms * roundTripsOfRoa) / 1000);
  return `a round trip to ${far.map(([ip]) => ip).join(', ')} takes about ${ms} ms, so each ROA takes about ${seconds} s longer, and Krill starts slowly. Keep the nodes in one region, and serve others by mirrors: see docs/sizing.md`;
}
