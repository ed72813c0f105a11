import type { RepositoryVersion } from '@krillmanager/core';
import {
  type Agents,
  agentPort,
  bracketed,
  type ClusterRecord,
  type Ip,
  type NodeFacts,
  type NodeStatus,
  paths,
} from '@krillmanager/core';
import { askHttp, hostFiles, recallJson } from '@krillmanager/host';
import { asHistory, type History } from '../status-page/history.ts';
import { clusterHeader } from './serve.ts';

/** By this header, agents recognise a server whose address is in no list, e.g. a removed one. */
async function clusterHeaders(): Promise<Readonly<Record<string, string>>> {
  const path = `${paths.local}/cluster.json`;
  const cluster = await recallJson<ClusterRecord>(hostFiles(), path).catch(() => null);
  return cluster === null ? {} : { [clusterHeader]: cluster.id };
}

/** Within this time, a server that is up accepts a connection. */
const connectsWithinMs = 2000;
/**
 * The time limit after the agent has accepted the connection, because its server may be busy. It is
 * longer than the agent's own time limits for NGINX, rsyncd, Docker and the volume.
 */
const busyMs = 6000;

/** Asks the agents of the nodes. A silent or slow agent, or an invalid answer, counts as absent. */
export const httpAgents = (port: number = agentPort): Agents => ({
  facts: (ip, withinMs = busyMs) => ask<NodeFacts>(ip, port, '/facts', withinMs),
  recruit: (ip, nodes = [], pool) => {
    const record = pool === undefined ? '' : `&pool=${encodeURIComponent(JSON.stringify(pool))}`;
    return ask<NodeFacts>(ip, port, `/recruit?nodes=${nodes.join()}${record}`, busyMs);
  },
  offerTrust: (ip, { trust, seal }) => {
    const query = new URLSearchParams({ trust: JSON.stringify(trust), ...(seal && { seal }) });
    return ask<NodeFacts>(ip, port, `/recruit?${query}`, busyMs);
  },
  status: (ip, withinMs = busyMs) => ask<NodeStatus>(ip, port, '/status', withinMs),
});

/** What another agent reports with its heartbeats; null if it does not answer. */
export const askPeer = (ip: Ip): Promise<PeerReport | null> =>
  ask<PeerReport>(ip, agentPort, '/heartbeats');

/** What another agent has seen in the last days; null if it does not answer, or is older. */
export const askHistory = async (ip: Ip): Promise<History | null> =>
  asHistory(await ask(ip, agentPort, '/history', busyMs));

/** True if the agent refuses this server: it belongs to a cluster that does not know this one. */
export const isForeign = (ip: Ip, port: number = agentPort): Promise<boolean> =>
  askHttp(urlOf(ip, port, '/facts'), { withinMs: busyMs, connectsWithinMs }).then(
    ({ status }) => status === 403,
    () => false,
  );

const urlOf = (ip: Ip, port: number, path: string): string =>
  `http://${bracketed(ip)}:${port}${path}`;

async function ask<T>(
  ip: Ip,
  port: number,
  path: string,
  withinMs = connectsWithinMs,
): Promise<T | null> {
  try {
    const headers = await clusterHeaders();
    const answer = await askHttp(urlOf(ip, port, path), { withinMs, connectsWithinMs, headers });
    return answer.status === 200 ? (JSON.parse(answer.body.toString()) as T) : null;
  } catch {
    return null;
  }
}

/** What an agent reports to the others at `/heartbeats`. Agents of release 9a20383 leave it out. */
export interface PeerReport {
  readonly cluster?: ClusterRecord | null;
  readonly serves?: RepositoryVersion | null;
}
