import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from '../harness/cluster.ts';
import { withoutAbsent } from './faults/absence.ts';
import type { DrillFault } from './faults/faults.ts';
import type { Layout } from './layout.ts';
import { type FollowReadmission, isAnyDegraded, type RunRemedy } from './readmissions.ts';
import { problemsIn, remediesIn, remedyTimer } from './remedies.ts';

const usualMinutes = 8;
const pollIntervalMs = 1500;

export type Aftermath = Pick<DrillFault, 'remains' | 'takesMinutes'>;

export interface Recovery {
  readonly cluster: Cluster;
  /** Without an absent one. */
  readonly hosts: readonly LabHost[];
  /** Runs a command that `status` has named for a while. */
  readonly runRemedy: RunRemedy;
  readonly followReadmission: FollowReadmission;
}

/**
 * Waits until `status` is healthy on every node, with complete copies and no drained node.
 * @returns the problems that stay; none if the cluster is healthy
 */
export async function awaitRecovery(
  { cluster, hosts, runRemedy, followReadmission }: Recovery,
  struck: readonly Aftermath[],
  layout: Layout,
): Promise<readonly string[]> {
  const isOverdue = recoveryDeadline(struck, Date.now());
  const { absent } = layout;
  const readStatus = (host: LabHost) =>
    cluster
      .status(host)
      .then((status) => (absent ? withoutAbsent(status, cluster.ip(absent)) : status))
      .catch(messageOf);
  const nextRemedy = remedyTimer();
  for (let poll = 0; ; poll += 1) {
    const host = hosts[poll % hosts.length] ?? 'h1';
    const status = await readStatus(host);
    const unseen = await Promise.all(struck.map(({ remains }) => remains?.(cluster, layout) ?? []));
    const problems = [...problemsIn(status), ...unseen.flat()];
    // A server that waits for its master knows nothing of the cluster.
    const isMember = typeof status !== 'string' && status.nodes.length > 0;
    const backoffMs = isMember ? await followReadmission(status, Date.now()) : null;
    if (problems.length === 0) {
      const everywhere = await Promise.all(hosts.map(readStatus));
      if (everywhere.every((each) => problemsIn(each).length === 0)) return [];
    } else if (isOverdue(backoffMs, Date.now())) return problems;
    const due = isMember && nextRemedy(remediesIn(status, absent !== undefined), Date.now());
    if (due) {
      const manager = status.nodes.find(
        ({ swarm, storage }) => swarm === 'manager' && storage !== 'down',
      );
      const ip = due.ip ?? manager?.ip;
      await runRemedy(ip ? cluster.hostOf(ip) : host, due.line, problems);
    }
    await sleep(pollIntervalMs);
  }
}

/** Waits until this healthy host reports nothing as degraded. @returns the problems if that is overdue */
export async function awaitReadmission(
  { cluster, followReadmission }: Recovery,
  host: LabHost,
): Promise<readonly string[]> {
  const isOverdue = recoveryDeadline([], Date.now());
  for (; ; await sleep(pollIntervalMs)) {
    const status = await cluster.status(host).catch(messageOf);
    const hasAnswered = typeof status !== 'string';
    const backoffMs = hasAnswered ? await followReadmission(status, Date.now()) : null;
    if (hasAnswered && !isAnyDegraded(status)) return [];
    if (isOverdue(backoffMs, Date.now())) return problemsIn(status);
  }
}

/**
 * The time for a recovery counts from the readmission, because a brick cannot heal while it is shut
 * out. It begins at the end of the backoff at the latest.
 */
export function recoveryDeadline(struck: readonly Aftermath[], repairedAtMs: number) {
  const minutes = Math.max(usualMinutes, ...struck.map(({ takesMinutes = 0 }) => takesMinutes));
  let startMs = repairedAtMs;
  return (backoffMs: number | null, nowMs: number): boolean => {
    if (backoffMs !== null) startMs = Math.min(nowMs, repairedAtMs + backoffMs);
    return nowMs > startMs + minutes * minuteMs;
  };
}
