/**
 * A manager repairs its Swarm state by discarding it, and then rejoins.
 *
 * Invariant: it does so only while the other managers have a quorum without it.
 */

import { hasFault, type Ip, statusOfAll } from '@krillmanager/core';
import { managerCountFor } from '@krillmanager/plan';
import { stopKrillHere } from '@krillmanager/storage/survivors/stop-krill-here';
import { heartbeatTimeoutMs, type NodeView, settingsOf } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** The other managers that report a Swarm leader. A single one may not have noticed the leader's loss yet. */
export const otherManagers = (link: TaskPorts['link']): readonly Ip[] =>
  Object.entries(link.seen().nodes)
    .filter(([, node]) => node?.manager && node.seenMs < heartbeatTimeoutMs)
    .map(([ip]) => ip as Ip);

export function isQuorum(managers: readonly string[], view: NodeView): boolean {
  const settings = settingsOf(view);
  return managers.length > managerCountFor(settings, settings.nodes.length) / 2;
}

export async function mayLeaveSwarm(view: NodeView, ports: TaskPorts): Promise<boolean> {
  const { link, agents } = ports;
  const isOwn = (ip: Ip): boolean => view.addresses.includes(ip);
  if (!isQuorum(otherManagers(link), view)) return false;
  // Not while a health fault names this node: rejoining does not help it. And a shut-out (a firewall block of a
  // degraded node or link) of its link would end without its vote.
  if ((link.health()?.faults() ?? []).some(({ about }) => about?.some(isOwn))) return false;

  const otherNodes = settingsOf(view).nodes.filter((ip) => !isOwn(ip));
  const answers = await statusOfAll(otherNodes, agents);
  // An agent that has started during its node's shut-out may not know of it.
  if ([...answers.values()].some(({ shutOut }) => shutOut?.nodes.some(isOwn))) return false;
  // Count only managers that pass the replication test. If that test failed on all, they would all leave at once.
  const isReplicating = (ip: Ip): boolean =>
    answers.has(ip) && !hasFault(answers.get(ip), 'swarm-not-replicated');
  return isQuorum(otherManagers(link).filter(isReplicating), view);
}

/** Leaves the Swarm, so that the loop rejoins it. Docker would kill a Krill here, with its open calls. */
export async function resetSwarm(view: NodeView, ports: TaskPorts): Promise<void> {
  // A Krill that does not stop must not prevent the repair.
  await stopKrillHere(ports).catch(() => undefined);
  // Another manager may have been lost during the stop.
  if (await mayLeaveSwarm(view, ports)) await ports.swarm.leave();
}
