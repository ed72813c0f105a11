import { finding, hasComponent, type Ip, messageOf, NodeErrors } from '@krillmanager/core';
import type { Desired } from '@krillmanager/plan';
import type { Context } from './context.ts';

/**
 * Before a healthy Krill is stopped on this node, its image must run on each node that Swarm may choose.
 * A node that cannot be asked is only named, because releases are mixed during an upgrade.
 * @throws NodeErrors with the nodes on which it does not run
 */
export async function requireKrillImages(
  { machine, log }: Context,
  node: Ip,
  { nodes, settings: { drained = [] } }: Desired,
): Promise<void> {
  const status = await machine.agents.status(node);
  if (status === null || !hasComponent(status, 'krill')) return;
  const spares = nodes.filter((ip) => ip !== node && !drained.includes(ip));
  const checks = spares.map(async (ip) => {
    // The other checks of `drain` decide about a node that is down.
    const { swarm } = (await machine.agents.status(ip)) ?? {};
    if (swarm !== 'manager' && swarm !== 'worker') return [];
    const failure = await machine.tryKrillImage(ip).catch((error: unknown) => {
      log(`! Krill's image was not checked on ${ip}: ${messageOf(error)}`);
      return null;
    });
    if (failure === null) return [];
    return finding(`Krill's image does not run on ${ip}: ${failure}`, {
      hint: 'its agent loads a damaged image again: see "krillmanager status", then run this command again',
    });
  });
  const problems = (await Promise.all(checks)).flat();
  if (problems.length > 0)
    throw new NodeErrors(`Krill cannot fail over from ${node}; nothing was changed`, problems);
}
