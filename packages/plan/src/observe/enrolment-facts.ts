/**
 * Asks the agent of a server that may be outside the cluster, e.g. while it joins or leaves.
 *
 * Members answer over mutual TLS (`facts`). An outsider has no certificate of this cluster, so it
 * answers over plain HTTP (`plainFacts`), which anybody could forge.
 *
 * Invariant: a plain answer that claims membership of this cluster is never accepted.
 */

import {
  type Agents,
  type Ip,
  type NodeFacts,
  proofText,
  type SealText,
  type Secret,
  type Unverified,
} from '@krillmanager/core';

/**
 * Accepts a plain answer if it says that the server is in no cluster, or in a foreign one.
 * @param isForeign tells whether a cluster id is not ours. Without it, only a server that is in no cluster is accepted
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

/** A server that waits for a master, and has no data of any cluster. A reinstalled one does so. */
export const isWaitingSlave = ({ cluster, leaving, outlived, brick }: NodeFacts): boolean =>
  cluster === null && !leaving && !outlived && (brick === 'absent' || brick === 'empty');

/** The facts are the agent's report about its server. Mutual TLS is tried first. */
export const fetchEnrolmentFacts = async (
  agents: Pick<Agents, 'facts' | 'plainFacts'>,
  ip: Ip,
): Promise<NodeFacts | null> =>
  (await agents.facts(ip)) ?? acceptFromOutsider(await agents.plainFacts(ip));

/** The one of these join secrets that a waiting server has proved to know. */
export const provenSecret = (
  facts: NodeFacts,
  secrets: readonly Secret[],
  seal: SealText,
): Secret | undefined =>
  secrets.find((secret) => seal(secret, proofText(facts)) === facts.recruit?.proof);
