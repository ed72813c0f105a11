import { answersOf } from '../base/answers-of.ts';
import type { Ip } from '../base/ip.ts';
import type { Unverified } from '../base/unverified.ts';
import type { NodeStatus } from '../status/node-status.ts';
import type { Agents } from './ports.ts';

/** The status of each node whose agent answers. */
export type Answers = ReadonlyMap<Ip, NodeStatus>;

/** Asks the agents of these nodes. */
export const statusOfAll = (
  nodes: readonly Ip[],
  agents: Pick<Agents, 'status'>,
): Promise<Answers> => answersOf(nodes, (ip) => agents.status(ip));

/** For people only. It works without root, and also if certificates are the fault. */
export const plainStatusOfAll = async (
  own: NodeStatus,
  agents: Pick<Agents, 'plainStatus'>,
): Promise<Unverified<Answers>> => ({
  unverified: await answersOf(own.nodes, async (ip) =>
    ip === own.ip ? own : ((await agents.plainStatus(ip))?.unverified ?? null),
  ),
});
