import { type Enrolment, enrolmentText, type Ip, type NodeFacts, nodeOf } from '@krillmanager/core';
import { fetchEnrolmentFacts } from '../observe/enrolment-facts.ts';
import type { StepContext } from './handler.ts';

/** The servers that a new one must reach. GlusterFS needs a connection to leaving peers, too. */
export async function nodesToAdmit({ ports, desired }: StepContext): Promise<readonly Ip[]> {
  const peers = (await ports.pool.peers()).flatMap((peer) => nodeOf(peer) ?? []);
  return [...new Set([...desired.nodes, ...peers])].sort();
}

/**
 * Sends a sealed request to a waiting slave. A member gets none, because it follows the volume.
 * @returns the server's facts afterwards, which a slave cannot authenticate yet; null if it is silent
 */
export async function sendEnrolment(
  node: Ip,
  context: StepContext,
  more: Pick<Enrolment, 'trust' | 'pool'> = {},
): Promise<NodeFacts | null> {
  const { agents, seal } = context.ports;
  const facts = await fetchEnrolmentFacts(agents, node);
  const secret = context.joinSecrets?.get(node);
  if (facts?.cluster !== null || secret === undefined) return facts;
  const certificate = facts.storageTls?.certificate ?? null;
  const content: Enrolment = { node, nodes: await nodesToAdmit(context), ...more };
  const enrolment = JSON.stringify(content);
  const request = { enrolment, seal: seal(secret, enrolmentText(enrolment, certificate)) };
  return (await agents.enrol(node, request))?.unverified ?? null;
}
