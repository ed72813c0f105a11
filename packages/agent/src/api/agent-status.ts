import { describeDistance, type NodeStatus, ownAddress } from '@krillmanager/core';
import { shortestRoundTrips } from '@krillmanager/health/heartbeats/seen-nodes';
import type { Machine } from '@krillmanager/machine/machine';
import {
  checkDrainSafety,
  type DrainSafety,
  managerCountFor,
  observeDrainSafety,
} from '@krillmanager/plan';
import type { Tick } from '../reconcile/loop.ts';
import { statusNow } from '../status/status-now.ts';
import type { Agent } from '../tasks/agent.ts';

/** Whether this server can be spared; null if it is in no cluster. */
export async function readDrainSafety(
  { pool, agents }: Machine,
  tick: Tick | null,
): Promise<DrainSafety | null> {
  const { settings = null } = tick?.view.localState ?? {};
  const self = ownAddress(settings?.nodes ?? [], tick?.view.addresses ?? []);
  if (settings === null || self === null) return null;
  const { nodes } = settings;
  const cluster = { nodes, settings, managers: managerCountFor(settings, nodes.length) };
  return checkDrainSafety(self, await observeDrainSafety({ pool, agents }, cluster));
}

/** The status of this node; null before the agent's first observation. */
export async function agentStatus(agent: Agent): Promise<NodeStatus | null> {
  const { tick, observationFault, doing, peerTable } = agent.state;
  if (tick === null) return null;
  const { installedRelease, tasks, link, serving, freshness, portFaults } = agent;
  const taskResults = tasks.sources();
  const latencyNote = describeDistance(shortestRoundTrips(peerTable));
  const health = link.health();
  const shutOut = health?.shutOut();
  const status = await statusNow(agent, {
    ...taskResults,
    release: installedRelease.release,
    tick,
    doing,
    serving,
    swarmDrained: link.swarmDrained(),
    fields: {
      ...taskResults.fields,
      ...(shutOut && { shutOut }),
      ...(health?.isDrained() && { drained: true }),
    },
    faults: [
      ...(health?.faults() ?? []),
      ...(observationFault === null ? [] : [observationFault]),
      ...freshness.faults(),
      ...portFaults(),
      ...taskResults.faults,
    ],
    notes: latencyNote === null ? taskResults.notes : [...taskResults.notes, latencyNote],
  });
  tasks.recordStatus(status);
  return status;
}
