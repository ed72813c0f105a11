import type { PlainAgents, RecordSchema, Unverified } from '@krillmanager/core';
import {
  agentPort,
  bracketed,
  clusterSchema,
  factsSchema,
  type Ip,
  paths,
  recallRecord,
  statusSchema,
} from '@krillmanager/core';
import { askHttp, hostFiles } from '@krillmanager/host';
import { busyMs, connectTimeoutMs, parseAnswer } from './agent-answer.ts';

export const clusterHeader = 'krillmanager-cluster';

/** By this header, agents recognise a server whose address is in no list, e.g. a removed one. */
async function clusterHeaders(): Promise<Readonly<Record<string, string>>> {
  const path = `${paths.local}/cluster.json`;
  const cluster = await recallRecord(hostFiles(), path, clusterSchema).catch(() => null);
  return cluster === null ? {} : { [clusterHeader]: cluster.id };
}

export const plainAgents = (port: number = agentPort): PlainAgents => ({
  plainFacts: (ip, timeoutMs) => askPlain(factsSchema, ip, port, '/facts', timeoutMs),
  plainStatus: (ip) => askPlain(statusSchema, ip, port, '/status'),
  recruit: (ip, nodes = [], pool) => {
    const record = pool === undefined ? '' : `&pool=${encodeURIComponent(JSON.stringify(pool))}`;
    return askPlain(factsSchema, ip, port, `/recruit?nodes=${nodes.join()}${record}`);
  },
  offerTrust: (ip, { trust, seal }) => {
    const query = new URLSearchParams({ trust: JSON.stringify(trust), ...(seal && { seal }) });
    return askPlain(factsSchema, ip, port, `/recruit?${query}`);
  },
});

/** True if the agent refuses this server: it belongs to a cluster that does not know this one. */
export const isForeign = (ip: Ip, port: number = agentPort): Promise<boolean> =>
  askHttp(urlOf(ip, port, '/facts'), { timeoutMs: busyMs, connectTimeoutMs }).then(
    ({ status }) => status === 403,
    () => false,
  );

/** More than a jumbo frame, so that the request fills a packet with any MTU. */
const padding = { 'krillmanager-padding': 'x'.repeat(9300) };

/** True if the agent answers small requests, and twice no large one between them. */
export async function losesLargePackets(ip: Ip, port: number = agentPort): Promise<boolean> {
  const answers = (headers = {}) =>
    askHttp(urlOf(ip, port, '/live'), { timeoutMs: 3000, connectTimeoutMs, headers }).then(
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
export async function askPlain<T>(
  isValid: RecordSchema<T>,
  ip: Ip,
  port: number,
  path: string,
  timeoutMs = busyMs,
): Promise<Unverified<T> | null> {
  try {
    const headers = await clusterHeaders();
    const answer = await askHttp(urlOf(ip, port, path), { timeoutMs, connectTimeoutMs, headers });
    const unverified = answer.status === 200 ? parseAnswer(isValid, answer.body) : null;
    return unverified === null ? null : { unverified };
  } catch {
    return null;
  }
}
