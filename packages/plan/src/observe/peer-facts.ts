/**
 * Asks the agents of the other servers for their facts (addresses, daemons, disks, cluster id), and
 * recognises replies that come from the wrong server.
 *
 * A recorded node is one that the records on the shared volume (`contents`) list. A leaving node is
 * no longer configured, and an evicted one has been ordered to leave.
 *
 * Invariant: a reply over plain HTTP is accepted only from a server outside this cluster.
 */

import { type Ip, type NodeFacts, type Ports, timeoutsMs } from '@krillmanager/core';
import type { Observed } from '../state/observed.ts';
import { acceptFromOutsider } from './enrolment-facts.ts';

export const agentRetryMs = 1000;

interface PeerReply {
  readonly ip: Ip;
  readonly facts: NodeFacts;
  /** It came over plain HTTP, so anybody could have sent it. */
  readonly isUnverified: boolean;
  readonly skewMs: number;
}

/**
 * Fetches the facts of the other servers, and leaves out those that do not answer. The clock skew
 * is measured when each reply arrives, so a slow node does not distort that of the others.
 */
export async function fetchPeerFacts(
  nodes: readonly Ip[],
  { recordedNodes, leaving }: Record<'recordedNodes' | 'leaving', readonly Ip[]>,
  clusterId: string | undefined,
  { agents, clock }: Ports,
): Promise<readonly PeerReply[]> {
  const isOtherCluster = (id: string): boolean => id !== clusterId;
  const fetchFacts = async (ip: Ip, timeoutMs: number | undefined) => {
    const facts = await agents.facts(ip, timeoutMs);
    if (facts !== null) return { facts, isUnverified: false };
    // A server in no cluster, or in another one, cannot give an authenticated reply.
    const plainAnswer = await agents.plainFacts(ip, timeoutMs);
    const outsiderFacts = acceptFromOutsider(plainAnswer, isOtherCluster);
    return outsiderFacts && { facts: outsiderFacts, isUnverified: true };
  };
  const requests = nodes.map(async (ip) => {
    // A leaving node gets its own timeout, and retries. If it does not answer, it is removed by
    // force, and the cluster's data stays on its disk.
    const isLeaving = leaving.includes(ip);
    const timeoutMs = isLeaving ? timeoutsMs.lastWord : undefined;
    let answer = await fetchFacts(ip, timeoutMs);
    // A silent member just counts as down, but a new server cannot be added without its facts.
    const shouldRetry = isLeaving || !recordedNodes.includes(ip);
    for (let retries = 2; retries > 0 && answer === null && shouldRetry; retries -= 1) {
      // The agent may be starting.
      if (isLeaving) await clock.sleep(agentRetryMs);
      answer = await fetchFacts(ip, timeoutMs);
    }
    return answer === null ? [] : [{ ip, ...answer, skewMs: answer.facts.clockMs - clock.now() }];
  });
  return (await Promise.all(requests)).flat();
}

/**
 * Whether another configured server, a member or a new one, has taken over the address of a leaving
 * node. That server must not be evicted in its place.
 */
export function isAddressReused(
  ip: Ip,
  replies: readonly PeerReply[],
  { nodes, recordedNodes }: Record<'nodes' | 'recordedNodes', readonly Ip[]>,
): boolean {
  const facts = replies.find((reply) => reply.ip === ip)?.facts;
  if (facts === undefined) return false;
  const configuredAddresses = nodes.filter((node) => facts.addresses.includes(node));
  const isNewServer = facts.cluster === null;
  return configuredAddresses.some((node) => recordedNodes.includes(node) || isNewServer);
}

/**
 * An unverified reply claims that a new server has this address. That must be false while the
 * Swarm, which authenticates its nodes, still sees the recorded member as ready.
 */
export function isImpostor(
  { ip, isUnverified }: PeerReply,
  { contents, swarmNodes }: Pick<Observed, 'contents' | 'swarmNodes'>,
): boolean {
  if (contents?.evicted.includes(ip)) return false;
  const memberId = contents?.members.get(ip)?.swarmNodeId;
  return isUnverified && swarmNodes.some(({ id, ready }) => ready && id === memberId);
}
