import type { PlainAgents, RecordSchema, Unverified } from '@krillmanager/core';
import {
  agentPort,
  bracketed,
  clusterSchema,
  factsSchema,
  type Ip,
  loadRecord,
  parseOrNull,
  paths,
  statusSchema,
} from '@krillmanager/core';
import { askHttp, hostFiles } from '@krillmanager/host';
import { busyMs, connectTimeoutMs } from './agent-answer.ts';

export const clusterHeader = 'krillmanager-cluster';

/** By this header, agents recognise a server whose address is in no list, e.g. a removed one. */
async function clusterHeaders(): Promise<Readonly<Record<string, string>>> {
  const path = `${paths.local}/cluster.json`;
  const cluster = await loadRecord(hostFiles(), path, clusterSchema).catch(() => null);
  return cluster === null ? {} : { [clusterHeader]: cluster.id };
}

export const plainAgents = (port: number = agentPort): PlainAgents => ({
  plainFacts: (ip, timeoutMs) => askPlain(factsSchema, ip, port, '/facts', timeoutMs),
  plainStatus: (ip) => askPlain(statusSchema, ip, port, '/status'),
  enrol: (ip, request) =>
    askPlain(factsSchema, ip, port, `/recruit?${new URLSearchParams({ ...request })}`),
});

export const plainUrl = (ip: Ip, port: number, path: string): string =>
  `http://${bracketed(ip)}:${port}${path}`;

/** Null unless the agent gives a valid answer in time. */
export async function askPlain<T>(
  schema: RecordSchema<T>,
  ip: Ip,
  port: number,
  path: string,
  timeoutMs = busyMs,
): Promise<Unverified<T> | null> {
  try {
    const headers = await clusterHeaders();
    const answer = await askHttp(plainUrl(ip, port, path), {
      timeoutMs,
      connectTimeoutMs,
      headers,
    });
    const unverified = answer.status === 200 ? parseOrNull(String(answer.body), schema) : null;
    return unverified === null ? null : { unverified };
  } catch {
    return null;
  }
}
