import type { Ip } from '../../model/ip.ts';
import { hasPart, type KrillRefusal, type NodeStatus } from '../../model/node-status.ts';
import { UserError } from '../../model/user-error.ts';
import type { Ports } from '../../ports/ports.ts';

/** For each answer, an agent checks everything that it serves. */
const askEveryMs = 1000;
/** An agent that serves nothing yet takes about a second to answer, which is too long here. */
const answerTimeoutMs = 250;
/** A refusal counts only if the supervisor repeats it. A supervisor that has ended does not. */
const timesToBelieve = 3;

/** A Krill that ends again and again makes progress at each start, so no wait for it would end. */
const maxStarts = 8;

/** Its supervisor refuses it, or the wait for it has ended. */
export class KrillDoesNotStart extends UserError {}

/** What the agents report about Krill on their nodes, while `init` waits for it. */
export function watchKrill(
  { agents, clock }: Pick<Ports, 'agents' | 'clock'>,
  nodes: readonly Ip[],
) {
  const heard = new Map<Ip, Set<number>>();
  const containers = new Map<Ip, Set<string>>();
  let starts = 0;
  let askedAtMs = Number.NEGATIVE_INFINITY;
  let asking: Promise<void> | null = null;
  let answers = false;
  let start: string | undefined;
  let refused: UserError | null = null;

  const believe = (ip: Ip, { because, todo, atMs, waits }: KrillRefusal): void => {
    if (waits) return;
    const times = heard.get(ip) ?? new Set();
    heard.set(ip, times.add(atMs));
    if (times.size < timesToBelieve) return;
    refused = new KrillDoesNotStart(`Krill is not started on ${ip}: ${because}`, { hint: todo });
  };
  const countStarts = (ip: Ip, { parts }: NodeStatus): void => {
    const ids = new Set(parts.filter(({ name }) => name === 'krill').map(({ id }) => id));
    const known = containers.get(ip) ?? ids;
    starts += [...ids].filter((id) => !known.has(id)).length;
    containers.set(ip, new Set([...known, ...ids]));
    if (starts <= maxStarts) return;
    refused ??= new KrillDoesNotStart(`Krill has crashed ${maxStarts} times`, {
      hint: 'see "krillmanager logs krill"',
    });
  };
  const ask = async (): Promise<void> => {
    const found = await Promise.all(nodes.map((ip) => agents.status(ip)));
    for (const [at, ip] of nodes.entries()) {
      const status = found[at];
      if (status?.krillRefusal) believe(ip, status.krillRefusal);
      if (status) countStarts(ip, status);
    }
    start = found.find((status) => status?.krillStart)?.krillStart;
    answers = found.some((status) => hasPart(status, 'krill'));
    asking = null;
  };
  return {
    /** The progress of a starting Krill, in words. The text changes with each progress. */
    start: () => start,
    /**
     * Whether Krill answers on one of the nodes, by their answers so far.
     * @throws UserError with the reason if Krill is refused repeatedly
     */
    look: async (): Promise<boolean> => {
      if (asking === null && clock.now() - askedAtMs >= askEveryMs) {
        askedAtMs = clock.now();
        asking = ask();
      }
      await Promise.race([asking, clock.sleep(answerTimeoutMs)]);
      if (refused !== null) throw refused;
      return answers;
    },
  };
}
