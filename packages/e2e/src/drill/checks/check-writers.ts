import type { Entry, Violation } from '../history.ts';

/** The faults of rule 9. Within this time after each, the calls that Krill had received may fail. */
export const failsWithinMs: Readonly<Record<string, number>> = {
  restart: 0,
  drain: 0,
  'power-one': 20_000,
  'disk-stalls-at-krill': 45_000,
};
const atLeaderMs = 60_000;
/** A caller waits this long for `/ready`, so its answer may be that old. */
const readyAgeMs = 2000;

type Struck = Extract<Entry, { fault: string }>;
type Called = Extract<Entry, { kind: 'called' }>;

/** Rule 9. It judges the calls until a second fault strikes. */
export function* writersGoOn(entries: readonly Entry[]): Iterable<Violation> {
  let leader = '';
  let strikes: Struck[] = [];
  let asideAtMs: number | undefined;
  for (const entry of entries) {
    if (entry.kind === 'calling') [leader, strikes, asideAtMs] = [entry.leader, [], undefined];
    if (entry.kind === 'struck') strikes.push(entry);
    if (entry.kind !== 'called' || entry.error === undefined) continue;
    const [struck, sequel] = strikes;
    if (sequel || (struck && isExcused(entry, struck, leader))) continue;
    if (struck && meetsStepAside(entry, struck)) {
      asideAtMs ??= entry.atMs;
      if (entry.beganMs <= asideAtMs + readyAgeMs) continue;
    }
    const when = struck
      ? `${Math.round((entry.atMs - struck.atMs) / 1000)} s after ${struck.fault}`
      : 'without a fault';
    yield {
      atMs: entry.atMs,
      what: `${when}, a call through ${entry.host} failed: ${entry.error}`,
    };
  }
}

/** A node that steps aside ends its open calls. After that, `/ready` has to keep the callers away. */
const meetsStepAside = ({ host, error = '', isAside }: Called, { fault, hosts }: Struck): boolean =>
  isAside === true &&
  fault === 'disk-stalls-at-krill' &&
  hosts.includes(host) &&
  /ECONNREFUSED|ECONNRESET|socket hang up/.test(error);

function isExcused(call: Called, { fault, hosts, atMs }: Struck, leader: string): boolean {
  const usualMs = failsWithinMs[fault] ?? 0;
  if (usualMs === 0) return false;
  // The lab takes a moment to cut the power.
  const hasLostItsNode =
    fault === 'power-one' && hosts.includes(call.host) && call.beganMs < atMs + 5000;
  const limitMs = hosts.some((host) => host === leader) ? atLeaderMs : usualMs;
  // 502: NGINX has sent it. 500: Krill itself has answered.
  const wasReceived = /answers 50[02] /.test(call.error ?? '');
  return hasLostItsNode || (wasReceived && call.atMs - atMs <= limitMs);
}
