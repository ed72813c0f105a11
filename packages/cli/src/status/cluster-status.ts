import {
  type Agents,
  type ClusterSummary,
  type NodeStatus,
  parseIp,
  plainStatusOfAll,
  summarise,
  UserError,
} from '@krillmanager/core';
import { checkNames, type Resolve } from './check-names.ts';
import type { ConfigurationDrift } from './configuration-drift.ts';

export interface ClusterStatus extends ClusterSummary {
  /** Differences of this server's configuration file. Undefined: it has the applied settings. */
  readonly configuration?: ConfigurationDrift;
}

/** Asks the agents of all nodes. It works on every member and needs no manager. */
export async function clusterStatus(
  own: NodeStatus,
  agents: Agents,
  resolve?: Resolve,
): Promise<ClusterStatus> {
  const [answers, notes] = await Promise.all([
    plainStatusOfAll(own, agents),
    own.domains === null ? [] : checkNames(own.domains, own.nodes, resolve),
  ]);
  const summary = summarise(own, answers.unverified);
  return { ...summary, notes: [...notes, ...summary.notes] };
}

/** The status from this server's agent. @throws UserError if it does not answer */
export async function ownStatus({ status }: Pick<Agents, 'status'>): Promise<NodeStatus> {
  // A busy server is slow.
  const own = await status(parseIp('127.0.0.1'), 30_000);
  if (own !== null) return own;
  throw new UserError('the agent of this server does not answer', {
    hint: 'it may be starting, or the server may be overloaded: see "systemctl status krillmanager-agent". On a server that is in no cluster yet, "krillmanager init" starts it',
  });
}
