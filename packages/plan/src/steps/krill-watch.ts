/**
 * Polls the agents of all nodes while a command waits for Krill to start. It ends that wait early if Krill is in a
 * crash loop, or if its supervisor (our program that launches Krill) keeps refusing to start it.
 */

import {
  type Ip,
  hasComponent as isHealthy,
  type KrillRefusal,
  type NodeStatus,
  type Ports,
  UserError,
} from '@krillmanager/core';

/** A status request is costly, because the agent checks all its services for it. */
const pollIntervalMs = 1000;
/** An agent may take a second to answer. `poll` returns after this time, with the last result. */
const answerTimeoutMs = 250;
/** A refusal counts after this many distinct timestamps. A single one may be a stale report. */
const minRefusals = 3;

/** Each start in a crash loop looks like progress, so the wait would never time out. */
const maxStarts = 8;

/** The supervisor refuses to start Krill, Krill keeps crashing, or the wait has timed out. */
export class KrillDoesNotStart extends UserError {}

export function watchKrill(
  { agents, clock }: Pick<Ports, 'agents' | 'clock'>,
  nodes: readonly Ip[],
) {
  const refusalTimes = new Map<Ip, Set<number>>();
  const containerIds = new Map<Ip, Set<string>>();
  let startCount = 0;
  let requestedAtMs = Number.NEGATIVE_INFINITY;
  let pendingRequest: Promise<void> | null = null;
  let isKrillUp = false;
  let startupProgress: string | undefined;
  let failure: UserError | null = null;

  const countRefusal = (
    ip: Ip,
    { because, todo, atMs, waits: isTemporary }: KrillRefusal,
  ): void => {
    if (isTemporary) return;
    const times = refusalTimes.getOrInsert(ip, new Set()).add(atMs);
    if (times.size < minRefusals) return;
    failure = new KrillDoesNotStart(`Krill is not started on ${ip}: ${because}`, { hint: todo });
  };
  const countStarts = (ip: Ip, { parts: containers }: NodeStatus): void => {
    const ids = new Set(containers.filter(({ name }) => name === 'krill').map(({ id }) => id));
    // Each new container is one start. Those in a node's first reply are not counted.
    const knownIds = containerIds.get(ip) ?? ids;
    startCount += ids.difference(knownIds).size;
    containerIds.set(ip, knownIds.union(ids));
    if (startCount <= maxStarts) return;
    failure ??= new KrillDoesNotStart(`Krill has crashed ${maxStarts} times`, {
      hint: 'see "krillmanager logs krill"',
    });
  };
  const fetchStatuses = async (): Promise<void> => {
    const statuses = await Promise.all(nodes.map((ip) => agents.status(ip)));
    for (const [index, ip] of nodes.entries()) {
      const status = statuses[index];
      if (status?.krillRefusal) countRefusal(ip, status.krillRefusal);
      if (status) countStarts(ip, status);
    }
    startupProgress = statuses.find((status) => status?.krillStart)?.krillStart;
    isKrillUp = statuses.some((status) => isHealthy(status, 'krill'));
    pendingRequest = null;
  };
  return {
    /** The progress of a starting Krill, in words. The text changes whenever Krill advances. */
    startupProgress: () => startupProgress,
    /**
     * Whether Krill answers on one of the nodes, by their answers so far.
     * @throws KrillDoesNotStart if the supervisor keeps refusing, or Krill keeps crashing
     */
    poll: async (): Promise<boolean> => {
      if (pendingRequest === null && clock.now() - requestedAtMs >= pollIntervalMs) {
        requestedAtMs = clock.now();
        pendingRequest = fetchStatuses();
      }
      await Promise.race([pendingRequest, clock.sleep(answerTimeoutMs)]);
      if (failure !== null) throw failure;
      return isKrillUp;
    },
  };
}
