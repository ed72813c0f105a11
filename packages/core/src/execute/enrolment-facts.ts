import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import type { Unverified } from '../model/unverified.ts';
import type { Agents } from '../ports/ports.ts';

/**
 * Members answer over mutual TLS. A server outside the cluster has no certificate, so its answer
 * over plain HTTP has to do. Anybody could forge that, so it never stands in for a member's.
 * @param isForeign tells whether a cluster id is not ours. Without it, only a server that is in no
 *   cluster is accepted
 * @returns null if there is no acceptable answer
 */
export function acceptFromOutsider<Answer extends Pick<NodeFacts, 'cluster'>>(
  answer: Unverified<Answer> | null,
  isForeign: (clusterId: string) => boolean = () => false,
): Answer | null {
  if (answer === null) return null;
  const { cluster } = answer.unverified;
  return cluster === null || isForeign(cluster.id) ? answer.unverified : null;
}

/** Fetches the facts (the agent's report about its server) of a server that is joining or leaving. */
export const fetchEnrolmentFacts = async (
  agents: Pick<Agents, 'facts' | 'plainFacts'>,
  ip: Ip,
): Promise<NodeFacts | null> =>
  (await agents.facts(ip)) ?? acceptFromOutsider(await agents.plainFacts(ip));
