import {
  type Agents,
  type ClusterSummary,
  type Ip,
  type NodeStatus,
  parseIp,
  plainStatusOfAll,
  summarise,
  UserError,
} from '@krillmanager/core';
import type { Resolve } from '@krillmanager/roas/ports';
import { checkNames } from './check-names.ts';
import type { ConfigurationDrift } from './configuration-drift.ts';

export interface ClusterStatus extends ClusterSummary {
  /** Differences of this server's configuration file. Undefined: it has the applied settings. */
  readonly configuration?: ConfigurationDrift;
  /** This server is a slave that no master has added yet. `master` is null if it accepts any. */
  readonly waitingSlave?: { readonly master: Ip | null };
}

const loopback = parseIp('127.0.0.1');

/** Asks the agents of all nodes. It works on every member and needs no manager. */
export async function clusterStatus(
  localStatus: NodeStatus,
  agents: Agents,
  resolve?: Resolve,
): Promise<ClusterStatus> {
  const [answers, notes] = await Promise.all([
    plainStatusOfAll(localStatus, agents),
    localStatus.domains === null ? [] : checkNames(localStatus.domains, localStatus.nodes, resolve),
  ]);
  const summary = summarise(localStatus, answers.unverified);
  const enrolment =
    localStatus.cluster === null ? (await agents.facts(loopback))?.recruit : undefined;
  return {
    ...summary,
    notes: [...notes, ...summary.notes],
    ...(enrolment && { waitingSlave: { master: enrolment.master } }),
  };
}

/** The status from this server's agent. @throws UserError if it does not answer */
export async function ownStatus({ status }: Pick<Agents, 'status'>): Promise<NodeStatus> {
  // A busy server is slow.
  const localStatus = await status(loopback, 30_000);
  if (localStatus !== null) return localStatus;
  throw new UserError('the agent of this server does not answer', {
    hint: 'it may be starting, or the server may be overloaded: see "systemctl status krillmanager-agent". On a server that is in no cluster yet, "krillmanager init" starts it',
  });
}
