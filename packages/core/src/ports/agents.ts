import { answersOf } from '../base/answers-of.ts';
import type { Ip } from '../base/ip.ts';
import type { Unverified } from '../base/unverified.ts';
import type { Membership, PeerReport, ServerPair, ServingReport } from '../status/agent-answers.ts';
import type { SealedEnrolment } from '../status/enrolment.ts';
import type { NodeFacts } from '../status/node-facts.ts';
import type { Answers, NodeStatus } from '../status/node-status.ts';

/** The agents of all servers; null if an agent does not connect within 2 s, or is late. */
export interface Agents extends PlainAgents {
  /** `facts` and `status` use mutual TLS. So only this server and the members of its cluster answer. */
  facts(ip: Ip, timeoutMs?: number): Promise<NodeFacts | null>;
  status(ip: Ip, timeoutMs?: number): Promise<NodeStatus | null>;
}

/** Over port 9655, which needs no certificate and proves nothing. */
export interface PlainAgents {
  plainFacts(ip: Ip, timeoutMs?: number): Promise<Unverified<NodeFacts> | null>;
  plainStatus(ip: Ip): Promise<Unverified<NodeStatus> | null>;
  /** Returns the server's facts afterwards. They show whether it has obeyed. */
  enrol(ip: Ip, request: SealedEnrolment): Promise<Unverified<NodeFacts> | null>;
}

/** What only agents ask each other. */
export interface PeerQueries {
  serving(ip: Ip): Promise<ServingReport | null>;
  /** NGINX's certificate and key, as that node reads them from the volume; null if it cannot. Only over mutual TLS. */
  serverPair(ip: Ip): Promise<ServerPair | null>;
  /** Unverified if only port 9655 answers. */
  report(ip: Ip): Promise<PeerReport | Unverified<PeerReport> | null>;
  /** Unverified only if port 9654 is open, and one side refuses the other's certificate. */
  membership(ip: Ip): Promise<Membership | Unverified<Membership> | null>;
}

export const statusOfAll = (
  nodes: readonly Ip[],
  agents: Pick<Agents, 'status'>,
): Promise<Answers> => answersOf(nodes, (ip) => agents.status(ip));

/** The unauthenticated status of all nodes, for display only. It needs neither root nor working certificates. */
export const plainStatusOfAll = async (
  own: NodeStatus,
  agents: Pick<Agents, 'plainStatus'>,
): Promise<Unverified<Answers>> => ({
  unverified: await answersOf(own.nodes, async (ip) =>
    ip === own.ip ? own : ((await agents.plainStatus(ip))?.unverified ?? null),
  ),
});
