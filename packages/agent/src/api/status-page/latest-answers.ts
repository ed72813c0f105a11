import type { Clock, Ip } from '@krillmanager/core';
import { isFresh } from '@krillmanager/core';

const waitMs = 1500;
/** For a node that is slow only now and then. */
const keptMs = 15_000;

/**
 * Asks nodes for a page that cannot wait. If a node is late, the request stays open. Meanwhile
 * the node's last answer counts, if it is recent.
 */
export function latestAnswers<T>(ask: (ip: Ip) => Promise<T | null>, clock: Clock) {
  const last = new Map<Ip, { readonly answer: T | null; readonly atMs: number }>();
  const asked = new Map<Ip, Promise<void>>();

  const askOnce = (ip: Ip): Promise<void> => {
    const running = asked.get(ip);
    if (running !== undefined) return running;
    const answered = ask(ip)
      .catch(() => null)
      .then((answer) => {
        last.set(ip, { answer, atMs: clock.now() });
        asked.delete(ip);
      });
    asked.set(ip, answered);
    return answered;
  };

  return async (nodes: readonly Ip[]): Promise<ReadonlyMap<Ip, T>> => {
    await Promise.race([Promise.all(nodes.map(askOnce)), clock.sleep(waitMs)]);
    const now = clock.now();
    return new Map(
      nodes.flatMap((ip) => {
        const { answer = null, atMs = 0 } = last.get(ip) ?? {};
        return answer !== null && isFresh(now - atMs, keptMs) ? [[ip, answer] as const] : [];
      }),
    );
  };
}
