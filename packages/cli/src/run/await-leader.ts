import type { Clock, Swarm } from '@krillmanager/core';

const requestTimeoutMs = 3000;
const timeoutMs = 60_000;

/**
 * Waits while the Swarm's managers elect a leader. Docker is silent until there is a new one. An
 * open request stays silent for 20 s even then, but a new request is answered at once. So this
 * function asks again often. A Docker that does not run refuses at once, which preflight reports.
 * @param beforeWaiting is called once if there is no leader, and throws if the wait would be in vain
 */
export async function awaitLeader(
  { swarm, clock }: { readonly swarm: Pick<Swarm, 'membership'>; readonly clock: Clock },
  log: (line: string) => void,
  beforeWaiting: () => Promise<void>,
): Promise<void> {
  const endMs = clock.now() + timeoutMs;
  let isLogged = false;
  while (clock.now() < endMs) {
    const sentAtMs = clock.now();
    const answer = await swarm.membership(requestTimeoutMs).catch(() => null);
    const isElecting =
      answer === null ? clock.now() - sentAtMs >= requestTimeoutMs : answer.problem !== null;
    if (isElecting && !isLogged) {
      await beforeWaiting();
      log('Waiting for the managers of the Docker Swarm to elect a leader …');
      isLogged = true;
    }
    // Any answer ends the wait, even "no leader": the later requests that need a leader wait for one themselves.
    if (answer !== null || !isElecting) return;
  }
}
