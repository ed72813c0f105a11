import type { Ip } from '../model/ip.ts';
import type { NodeFacts } from '../model/node-facts.ts';
import type { Agents } from '../ports/ports.ts';

/**
 * The facts of a server that is joining or leaving. Outside a cluster it has no certificate, so its
 * plain answer has to do. A plain answer that claims a cluster counts as none.
 */
export async function fetchEnrolmentFacts(
  agents: Pick<Agents, 'facts' | 'plainFacts'>,
  ip: Ip,
): Promise<NodeFacts | null> {
  const facts = await agents.facts(ip);
  if (facts !== null) return facts;
  const claim = (await agents.plainFacts(ip))?.unverified;
  return claim?.cluster === null ? claim : null;
}
