import { type Clock, type Ip, isFresh } from '@krillmanager/core';

const waitMs = 1500;
/** For a node that is slow only now and then. */
const maxAgeMs = 15_000;

/**
 * Asks nodes for a page that cannot wait. If a node is late, the request stays open. Meanwhile
 * the node's last answer counts, if it is recent.
 */
export function latestAnswers<T>(ask: (ip: Ip) => Promise<T | null>, clock: Clock) {
  const lastAnswers = new Map<Ip, { readonly answer: T | null; readonly atMs: number }>();
  const openRequests = new Map<Ip, Promise<void>>();

  const request = async (ip: Ip): Promise<void> => {
    const answer = await ask(ip).catch(() => null);
    lastAnswers.set(ip, { answer, atMs: clock.now() });
    openRequests.delete(ip);
  };
  const askOnce = (ip: Ip) => openRequests.getOrInsertComputed(ip, request);

  return async (nodes: readonly Ip[]): Promise<ReadonlyMap<Ip, T>> => {
    await Promise.race([Promise.all(nodes.map(askOnce)), clock.sleep(waitMs)]);
    const now = clock.now();
    return new Map(
      nodes.flatMap((ip) => {
        const { answer = null, atMs = 0 } = lastAnswers.get(ip) ?? {};
        return answer !== null && isFresh(now - atMs, maxAgeMs) ? [[ip, answer] as const] : [];
      }),
    );
  };
}
