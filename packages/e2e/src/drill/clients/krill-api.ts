import { readFileSync } from 'node:fs';
import { askHttp } from '@krillmanager/host';
import type { LabHost } from '@krillmanager/testkit/lab';
import type { Cluster } from '../../harness/cluster.ts';

/** Krill has answered with an error of the request. Any other error leaves the outcome open. */
export class Refused extends Error {}

/** Krill's API, through the NGINX of one node. `krillc` would sync the disk, and hide lost writes. */
export function krillApi(cluster: Cluster, host: LabHost, token: string, timeoutMs = 30_000) {
  const ca = readFileSync(cluster.authority);
  const ask = async <T>(method: string, path: string, sent?: unknown): Promise<T> => {
    const { status, body } = await askHttp(`https://${cluster.ip(host)}/api/v1/${path}`, {
      method,
      ca,
      servername: 'krill.lab',
      headers: { host: 'krill.lab', authorization: `Bearer ${token}` },
      timeoutMs,
      connectTimeoutMs: 2000,
      body: JSON.stringify(sent) ?? '',
    });
    if (status === 200) return JSON.parse(body.toString() || 'null');
    const Failure = status === 400 || status === 404 ? Refused : Error;
    throw new Failure(`${method} ${path}: ${status} ${body}`);
  };
  return {
    get: <T>(path: string) => ask<T>('GET', path),
    post: <T>(path: string, sent?: unknown) => ask<T>('POST', path, sent),
  };
}

export type KrillApi = ReturnType<typeof krillApi>;

interface Key {
  readonly key_id: string;
}

export interface CaDetails {
  readonly handle: string;
  readonly repo_info: object | null;
  readonly parents: readonly object[];
  readonly resources: { readonly ipv4: string };
  /** `keys` has one entry: `active`, `pending`, `roll_pending`, `roll_new` or `roll_old`. */
  readonly resource_classes: Record<string, { keys: Record<string, { active_key?: Key }> }>;
}

export interface Roa {
  readonly asn: number;
  readonly prefix: string;
}

export const keysOf = ({ resource_classes }: CaDetails) => {
  const [state = 'none', keys] =
    Object.entries(Object.values(resource_classes)[0]?.keys ?? {})[0] ?? [];
  return { state, signing: keys?.active_key?.key_id };
};

/** As validators print it. */
export const payloadOf = ({ prefix, asn }: Roa): string => `${prefix} => AS${asn}`;

export const listCas = async (api: KrillApi): Promise<readonly string[]> =>
  (await api.get<{ cas: { handle: string }[] }>('cas')).cas.map(({ handle }) => handle).toSorted();

/** All that the writer can change, each as a sentence. */
export async function readFacts(api: KrillApi) {
  const facts: string[] = [];
  const payloads: string[] = [];
  for (const ca of await listCas(api)) {
    const details = await api.get<CaDetails>(`cas/${ca}`);
    const roas = (await api.get<Roa[]>(`cas/${ca}/routes`)).map(payloadOf);
    facts.push(`${ca} exists`, `${ca} signs with ${keysOf(details).signing}`);
    if (details.repo_info !== null) facts.push(`${ca} has a repository`);
    if (details.parents.length > 0) facts.push(`${ca} has a parent`);
    facts.push(...roas.map((roa) => `${ca} has ${roa}`));
    payloads.push(...roas);
  }
  return { facts, payloads };
}
