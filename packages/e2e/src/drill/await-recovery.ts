import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf, minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster, StatusJson } from '../harness/cluster.ts';
import type { Fault } from './faults.ts';

const usualMinutes = 8;
/** The manual's limit for a readmission. A drill that strikes one node again and again reaches it. */
export const longestBackoffMs = 30 * minuteMs;
/** The cluster gets this long to repair a fault itself, before the command is run that `status` names. */
const timeoutMs = 45_000;

/** Commands that lose nothing. The drill's faults never need `restore` or `recover`. */
const remedyPattern =
  /"(krillmanager (?:--slave-ips=\S+ )?(?:init|start|restart|accept|undrain|backup(?=" on this))[^"]*)"/;

/**
 * Waits until `status` is healthy on every node, with complete copies and no drained node.
 * @param runRemedy runs a command that `status` has named for a while
 * @returns the problems that stay; none if the cluster is healthy
 */
export async function awaitRecovery(
  cluster: Cluster,
  hosts: readonly LabHost[],
  struck: readonly Fault[],
  runRemedy: (host: LabHost, line: string) => Promise<unknown>,
): Promise<readonly string[]> {
  const isOverdue = recoveryDeadline(struck, Date.now());
  let namedSinceMs = new Map<string, number>();
  for (let look = 0; ; look += 1) {
    const host = hosts[look % hosts.length] ?? 'h1';
    const status = await cluster.status(host).catch(messageOf);
    const unseen = await Promise.all(struck.map(({ remains }) => remains?.(cluster) ?? []));
    const problems = [...problemsIn(status), ...unseen.flat()];
    if (problems.length === 0) {
      const everywhere = hosts.map((each) => cluster.status(each).catch(messageOf));
      if ((await Promise.all(everywhere)).every((each) => problemsIn(each).length === 0)) return [];
    } else if (isOverdue(problems, Date.now())) return problems;
    // A server that waits for its master knows nothing of the cluster.
    if (typeof status !== 'string' && status.nodes.length > 0) {
      // `undrain` would hide whether the cluster readmits a node by itself.
      const named = problems
        .filter((problem) => !awaitsReadmission(problem))
        .flatMap((problem) => remedyPattern.exec(problem)?.[1] ?? []);
      namedSinceMs = new Map(named.map((line) => [line, namedSinceMs.get(line) ?? Date.now()]));
      const [due] = [...namedSinceMs].find(([line, sinceMs]) => isDue(line, sinceMs)) ?? [];
      const manager = status.nodes.find(
        ({ swarm, storage }) => swarm === 'manager' && storage !== 'down',
      );
      if (due !== undefined) {
        const local = problems.find((problem) => problem.includes(`"${due}" on this node`));
        const ip = local?.match(/^[\d.]+/)?.[0] ?? manager?.ip;
        await runRemedy(ip ? cluster.hostOf(ip) : host, due);
        namedSinceMs.delete(due);
      }
    }
    await sleep(1500);
  }
}

/** The time for a recovery counts from the readmission: a brick cannot heal while it is shut out. */
export function recoveryDeadline(struck: readonly Fault[], repairedAtMs: number) {
  const minutes = Math.max(usualMinutes, ...struck.map(({ takesMinutes = 0 }) => takesMinutes));
  let startMs = repairedAtMs;
  return (problems: readonly string[], nowMs: number): boolean => {
    if (problems.some(awaitsReadmission))
      startMs = Math.min(nowMs, repairedAtMs + longestBackoffMs);
    return nowMs > startMs + minutes * minuteMs;
  };
}

const awaitsReadmission = (problem: string): boolean => problem.includes('still shut out');

/** A drained node never comes back by itself. */
const isDue = (line: string, sinceMs: number): boolean =>
  Date.now() - sinceMs > (line.includes('undrain') ? 5000 : timeoutMs);

function problemsIn(status: StatusJson | string): readonly string[] {
  if (typeof status === 'string') return [status];
  const { ok, copiesWhole, nodes, faults } = status;
  const drained = nodes.filter(({ notes }) => notes.some((note) => note.startsWith('drained')));
  // Release 85a6ef85 has no `faults`.
  const told = faults?.map(({ nodes, what, todo }) => `${nodes}: ${what}; ${todo}`) ?? [
    ...status.problems,
    ...nodes.flatMap(({ problems }) => problems),
  ];
  return [
    ...(ok || told.length > 0 ? told : ['the cluster is unhealthy']),
    ...drained.map(({ ip }) => `${ip} is drained until "krillmanager undrain ${ip}"`),
    ...(copiesWhole ? [] : ['the bricks are not complete']),
  ];
}
