import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import type { Agents } from '../ports/ports.ts';

/**
 * Fetches the facts (the agent's report about its server) of a server that is joining or leaving.
 *
 * Members answer over mutual TLS. A server outside a cluster has no certificate, so this falls back
 * to plain HTTP. Anybody could forge that answer. It is therefore accepted only if it says that the
 * server is in no cluster.
 * @returns null if there is no acceptable answer
 */
export async function fetchEnrolmentFacts(
  agents: Pick<Agents, 'facts' | 'plainFacts'>,
  ip: Ip,
): Promise<NodeFacts | null> {
  const facts = await agents.facts(ip);
  if (facts !== null) return facts;
  const unverifiedFacts = (await agents.plainFacts(ip))?.unverified;
  return unverifiedFacts?.cluster === null ? unverifiedFacts : null;
}
