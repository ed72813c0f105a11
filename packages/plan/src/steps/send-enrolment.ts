import { type Enrolment, enrolmentText, type Ip, type NodeFacts, nodeOf } from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import type { StepContext } from './handler.ts';

/** The servers that a new one must reach. GlusterFS needs a connection to leaving peers, too. */
export async function nodesToAdmit({ ports, desired }: StepContext): Promise<readonly Ip[]> {
  const peers = (await ports.pool.peers()).flatMap((peer) => nodeOf(peer) ?? []);
  return [...new Set([...desired.nodes, ...peers])].sort();
}

/**
 * Asks a slave that waits for a master to prepare for this cluster. The seal is an HMAC with its join secret.
 * A member gets no request, because it reads its changes from the shared volume.
 * @returns the server's facts afterwards, which a slave cannot authenticate yet; null if it is silent
 */
export async function sendEnrolment(
  node: Ip,
  context: StepContext,
  extraFields: Pick<Enrolment, 'trust' | 'pool'> = {},
): Promise<NodeFacts | null> {
  const { agents, seal } = context.ports;
  const facts = await fetchEnrolmentFacts(agents, node);
  const secret = context.joinSecrets?.get(node);
  if (facts?.cluster !== null || secret === undefined) return facts;
  const certificate = facts.storageTls?.certificate ?? null;
  const content: Enrolment = { node, nodes: await nodesToAdmit(context), ...extraFields };
  const enrolment = JSON.stringify(content);
  const request = { enrolment, seal: seal(secret, enrolmentText(enrolment, certificate)) };
  return (await agents.enrol(node, request))?.unverified ?? null;
}
