import type { PeerReport, RecordSchema } from '@krillmanager/core';
import {
  type Agents,
  agentPort,
  bracketed,
  clusterSchema,
  factsSchema,
  type Ip,
  paths,
  peerReportSchema,
  recallRecord,
  statusSchema,
} from '@krillmanager/core';
import { askHttp, hostFiles } from '@krillmanager/host';

export const clusterHeader = 'krillmanager-cluster';

/** By this header, agents recognise a server whose address is in no list, e.g. a removed one. */
async function clusterHeaders(): Promise<Readonly<Record<string, string>>> {
  const path = `${paths.local}/cluster.json`;
  const cluster = await recallRecord(hostFiles(), path, clusterSchema).catch(() => null);
  return cluster === null ? {} : { [clusterHeader]: cluster.id };
}

/** Within this time, a server that is up accepts a connection. */
const connectsWithinMs = 2000;
/**
 * The time limit after the agent has accepted the connection, because its server may be busy. It is
 * longer than the agent's own time limits for NGINX, rsyncd, Docker and the volume.
 */
export const busyMs = 6000;

/** Asks the agents of the nodes. A silent or slow agent, or an invalid answer, counts as absent. */
export const httpAgents = (port: number = agentPort): Agents => ({
  facts: (ip, withinMs = busyMs) => askForRecord(factsSchema, ip, port, '/facts', withinMs),
  recruit: (ip, nodes = [], pool) => {
    const record = pool === undefined ? '' : `&pool=${encodeURIComponent(JSON.stringify(pool))}`;
    return askForRecord(factsSchema, ip, port, `/recruit?nodes=${nodes.join()}${record}`, busyMs);
  },
  offerTrust: (ip, { trust, seal }) => {
    const query = new URLSearchParams({ trust: JSON.stringify(trust), ...(seal && { seal }) });
    return askForRecord(factsSchema, ip, port, `/recruit?${query}`, busyMs);
  },
  status: (ip, withinMs = busyMs) => askForRecord(statusSchema, ip, port, '/status', withinMs),
});

/** What another agent reports with its heartbeats; null if it does not answer. */
export const askPeer = (ip: Ip): Promise<PeerReport | null> =>
  askForRecord(peerReportSchema, ip, agentPort, '/heartbeats');

/** True if the agent refuses this server: it belongs to a cluster that does not know this one. */
export const isForeign = (ip: Ip, port: number = agentPort): Promise<boolean> =>
  askHttp(urlOf(ip, port, '/facts'), { withinMs: busyMs, connectsWithinMs }).then(
    ({ status }) => status === 403,
    () => false,
  );

/** More than a jumbo frame, so that the request fills a packet with any MTU. */
const padding = { 'krillmanager-padding': 'x'.repeat(9300) };

/** True if the agent answers small requests, and twice no large one between them. */
export async function losesLargePackets(ip: Ip, port: number = agentPort): Promise<boolean> {
  const answers = (headers = {}) =>
    askHttp(urlOf(ip, port, '/live'), { withinMs: 3000, connectsWithinMs, headers }).then(
      () => true,
      () => false,
    );
  for (let round = 0; round < 2; round++) {
    if (!(await answers()) || (await answers(padding))) return false;
  }
  return answers();
}

const urlOf = (ip: Ip, port: number, path: string): string =>
  `http://${bracketed(ip)}:${port}${path}`;

/** Null unless the agent gives a valid answer in time. */
export async function askForRecord<T>(
  isValid: RecordSchema<T>,
  ip: Ip,
  port: number,
  path: string,
  withinMs = connectsWithinMs,
): Promise<T | null> {
  try {
    const headers = await clusterHeaders();
    const answer = await askHttp(urlOf(ip, port, path), { withinMs, connectsWithinMs, headers });
    const value: unknown = JSON.parse(answer.body.toString());
    return answer.status === 200 && isValid(value) ? value : null;
  } catch {
    return null;
  }
}
