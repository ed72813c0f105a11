import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster, StatusJson } from '../harness/cluster.ts';
import type { Happening } from './history.ts';

/** The manual's figures. They are not imported, because the drill checks the product against them. */
const backoff = { firstMs: 20_000, longestMs: 30 * minuteMs };
/** A shorter backoff is awaited, so that a timer that runs too long is still found. */
const longWaitMs = minuteMs;

export const waitingCode = 'node-shut-out';
const causeCodes = ['disk-stalls', 'brick-hangs', 'link-fails', 'node-unresponsive', 'node-flaps'];

export type RunRemedy = (
  host: LabHost,
  line: string,
  problems?: readonly string[],
) => Promise<boolean>;
type Status = Pick<StatusJson, 'nodes' | 'faults'>;

export const isAnyDegraded = ({ faults = [] }: Status): boolean =>
  faults.some(({ code }) => code === waitingCode || causeCodes.includes(code));

/** How long this node or link has to be healthy. Each relapse doubles that, until an `undrain`. */
export function backoffMs(entries: readonly Happening[], hosts: readonly LabHost[]): number {
  const lastUndrain = entries.findLastIndex(
    (entry) => entry.kind === 'readmitted' && entry.by === 'undrain' && hosts.includes(entry.host),
  );
  const shutOuts = entries
    .slice(lastUndrain + 1)
    .filter((entry) => entry.kind === 'shut-out' && String(entry.hosts) === String(hosts));
  return Math.min(backoff.longestMs, backoff.firstMs * 2 ** Math.max(0, shutOuts.length - 1));
}

export type FollowReadmission = ReturnType<typeof followReadmissions>;

/**
 * Records readmissions. After the first one by the timer, it ends long waits with `undrain`.
 * @returns a function for each status. It gives the backoff of the part that waits; null if none does
 */
export function followReadmissions(
  cluster: Pick<Cluster, 'hostOf'>,
  history: { readonly entries: readonly Happening[]; record(happening: Happening): void },
  runRemedy: RunRemedy,
) {
  let wait: { readonly host: LabHost; readonly sinceMs: number } | null = null;
  return async (status: Status, nowMs: number): Promise<number | null> => {
    const addresses: readonly string[] =
      status.faults?.find(({ code }) => code === waitingCode)?.nodes ?? [];
    const hosts = addresses.map((ip) => cluster.hostOf(ip));
    const [host] = hosts;
    if (host === undefined) {
      if (wait !== null && !isAnyDegraded(status))
        history.record({ kind: 'readmitted', host: wait.host, by: 'timer' });
      wait = null;
      return null;
    }
    wait ??= { host, sinceMs: nowMs };
    const waitMs = backoffMs(history.entries, hosts);
    const hasSeenTimer = history.entries.some(({ kind }) => kind === 'readmitted');
    const isRepaired = nowMs - wait.sinceMs >= backoff.firstMs;
    const manager = status.nodes.find(
      ({ ip, swarm }) => swarm === 'manager' && !addresses.includes(ip),
    );
    if (waitMs > longWaitMs && hasSeenTimer && isRepaired && manager !== undefined) {
      wait = null;
      if (await runRemedy(cluster.hostOf(manager.ip), `krillmanager undrain ${addresses[0]}`))
        history.record({ kind: 'readmitted', host, by: 'undrain' });
    }
    return waitMs;
  };
}
