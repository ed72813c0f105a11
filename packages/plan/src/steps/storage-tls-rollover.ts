/**
 * Replaces the GlusterFS TLS key of every node, by distributing a series of trust lists. Such a
 * list has the certificates that GlusterFS accepts, by node.
 *
 * Invariant: every node trusts the key that every other node uses. So the rollover may be interrupted at any point.
 */

import {
  type Ip,
  keyOfferSchema,
  type NodeCertificateList,
  onVolume,
  readRecord,
  timeoutsMs,
  until,
} from '@krillmanager/core';
import type { StepContext } from './handler.ts';
import { distributeTrust, readCurrentTrust } from './storage-tls-trust.ts';

/** Each phase waits until all nodes have its list. A node uses the first key of its own entry. */
export async function rollOverKeys(nodes: readonly Ip[], context: StepContext): Promise<void> {
  const concat = (first: NodeCertificateList, second: NodeCertificateList) =>
    Object.fromEntries(nodes.map((ip) => [ip, [...(first[ip] ?? []), ...(second[ip] ?? [])]]));
  const oldKeys = (await readCurrentTrust(context))?.certificates ?? {};
  // 1. A list with a renewal id asks each node to create a new key.
  const renewal = context.ports.randomToken().reveal();
  await distributeTrust({ certificates: oldKeys, renewal }, nodes, context);
  const newKeys = await collectNewKeys(renewal, nodes, context);
  // 2. All nodes trust the new keys, and still use the old ones.
  await distributeTrust({ certificates: concat(oldKeys, newKeys) }, nodes, context);
  // 3. They use the new keys.
  await distributeTrust({ certificates: concat(newKeys, oldKeys) }, nodes, context);
  // 4. They stop trusting the old keys.
  await distributeTrust({ certificates: newKeys }, nodes, context);
}

async function collectNewKeys(
  renewal: string,
  nodes: readonly Ip[],
  { ports: { files, agents, clock } }: StepContext,
): Promise<NodeCertificateList> {
  const newKeys = new Map<Ip, readonly string[]>();
  const areOffered = async (): Promise<boolean> => {
    for (const ip of nodes.filter((node) => !newKeys.has(node))) {
      // A request wakes the agent, so that it sees the renewal at once.
      await agents.facts(ip);
      const offer = await readRecord(files, onVolume.keyOffer(ip), keyOfferSchema);
      if (offer?.renewal === renewal) newKeys.set(ip, [offer.certificate]);
    }
    return newKeys.size === nodes.length;
  };
  await until(areOffered, {
    clock,
    timeoutMs: timeoutsMs.trust,
    what: 'all nodes to make a new key',
    hint: 'see "krillmanager status", then run this command again',
  });
  return Object.fromEntries(newKeys);
}
