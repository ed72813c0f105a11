/**
 * Plans the serving stack: the NGINX, rsyncd and krillsync containers of each node.
 *
 * A specification describes those containers, and its hash identifies it. A step assigns it to a
 * node by writing it to the shared volume (`contents.wanted` has the assigned hashes). The node's
 * agent applies it, and reports in its `status` what it serves.
 *
 * Invariant: available nodes change their specification one at a time, so the others keep serving.
 */

import { type Ip, servingHash, servingNames } from '@krillmanager/core';
import type { Desired } from '../state/desired.ts';
import type { Observed } from '../state/observed.ts';
import { type RollReason, serves } from '../steps/serving.ts';
import type { Step } from '../steps/step.ts';
import { leftOutNodes } from './absent-nodes.ts';

/**
 * Assigns a specification to nodes that have none yet, before the wait for Krill. Their
 * containers start meanwhile, and Krill's first publication is served at once.
 */
export function planFirstServing(
  { contents }: Observed,
  { nodes, serving, settings }: Desired,
): readonly Step[] {
  const unassignedNodes = nodes.filter((ip) => contents?.wanted.get(ip) === undefined);
  if (unassignedNodes.length === 0 || settings.stopped) return [];
  return [{ kind: 'serving.assign', nodes: unassignedNodes, hash: servingHash(serving) }];
}

/** Whether a node cannot apply a specification now, e.g. because its agent or Docker is down. */
export type IsUnavailable = (observed: Observed, ip: Ip) => boolean;

/**
 * Plans a rolling update of the nodes that do not serve the desired specification.
 *
 * The steps cover three groups of nodes, in this order:
 * 1. Deferred: unavailable, and not assigned it yet. `serving.leaveWord` assigns it without
 *    waiting, and the node applies it when it is back. A node that has missed an upgrade is skipped.
 * 2. Outdated: available. Each is assigned it and awaited. Those without content come last: they
 *    copy it from the others, which admit them only with the new list of nodes.
 * 3. Stuck: unavailable and already assigned it, but the agent reports that it is not served. Each
 *    is awaited. An example is a node whose agent runs while Docker is down.
 */
export function planServing(
  observed: Observed,
  desired: Desired,
  isUnavailable: IsUnavailable,
): readonly Step[] {
  const { nodes, serving, settings, release } = desired;
  const { contents } = observed;
  const hash = servingHash(serving);
  const isAssigned = (ip: Ip): boolean =>
    contents?.wanted.get(ip) === hash && contents.wantedRelease.get(ip) === release.release;
  const isAvailable = (ip: Ip): boolean => !isUnavailable(observed, ip);
  const reportsNotServing = (ip: Ip): boolean => {
    const status = observed.status.get(ip);
    return status !== undefined && !serves(status, hash);
  };
  const unavailableNodes = nodes.filter((ip) => isUnavailable(observed, ip));
  const leftOut = leftOutNodes(observed, desired);
  const deferredNodes = unavailableNodes.filter((ip) => !isAssigned(ip) && !leftOut.includes(ip));
  const lacksContent = (ip: Ip): boolean => (observed.status.get(ip)?.serial ?? null) === null;
  const outdatedNodes = nodes
    .filter(isAvailable)
    .filter((ip) => !isAssigned(ip) || reportsNotServing(ip))
    .toSorted((a, b) => Number(lacksContent(a)) - Number(lacksContent(b)));
  // The wait for these nodes may time out, so they come last.
  const stuckNodes = unavailableNodes.filter((ip) => isAssigned(ip) && reportsNotServing(ip));
  // While the operator has stopped the services, the specification takes the containers down.
  const stopFlag = settings.stopped && ({ stopped: true } as const);
  return [
    ...(deferredNodes.length > 0
      ? [{ kind: 'serving.leaveWord', nodes: deferredNodes, hash } as const]
      : []),
    ...[...outdatedNodes, ...stuckNodes].map((node): Step => {
      const hasOtherSpec = contents?.wanted.has(node) && !isAssigned(node);
      // Both kinds assign and wait. `roll` runs alone, and `await` on several nodes at once.
      return hasOtherSpec
        ? { kind: 'serving.roll', node, hash, ...(stopFlag ?? rollReason(observed, desired)) }
        : { kind: 'serving.await', node, hash, ...stopFlag };
    }),
  ];
}

function rollReason({ contents }: Observed, { settings }: Desired): RollReason {
  if (contents?.settings?.stopped) return { isStart: true };
  const restarted = servingNames(settings.krill.mode !== 'third-party').filter(
    (name) => settings.restarts?.[name] !== contents?.settings?.restarts?.[name],
  );
  return restarted.length > 0 ? { restarted } : {};
}
