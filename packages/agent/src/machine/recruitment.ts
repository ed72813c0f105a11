import type { SealText } from '@krillmanager/core';
import {
  type ClusterRecord,
  type Glusterd,
  type HostFiles,
  type HostNames,
  type Ip,
  isAccepted,
  isIp,
  type JoinMaterial,
  type PoolRecord,
  parseIp,
  paths,
  rootOnly,
  Secret,
  type StoragePool,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import { sealedText } from '@krillmanager/plan';

/** Which master may add this server to a cluster. `init --slave=1` writes these terms. */
export interface RecruitTerms {
  readonly master: Ip | null;
  readonly secret: Secret | null;
}

const file = `${paths.told}/recruit.json`;

type Files = Pick<HostFiles, 'read' | 'write'>;

/** Null if any master may add this server. */
export async function readTerms(files: Pick<Files, 'read'>): Promise<RecruitTerms | null> {
  const text = await files.read(file);
  if (text === null) return null;
  const { master, secret } = JSON.parse(text) as { master: Ip | null; secret: string | null };
  return { master, secret: secret === null ? null : new Secret(secret) };
}

/** Readable to root only, and only on this disk, never on the volume. */
export function writeTerms(files: Files, { master, secret }: RecruitTerms): Promise<void> {
  const text = JSON.stringify({ master, secret: secret?.reveal() ?? null });
  return files.write(file, text, rootOnly);
}

/** From now on, any master may add this server. */
export const forgetTerms = (files: Pick<HostFiles, 'remove'>): Promise<void> => files.remove(file);

/** A longer list is not accepted, because any machine can send it. */
const maxNodes = 100;

/**
 * A server that is in no cluster adds the names of the calling cluster's nodes to /etc/hosts,
 * before glusterd needs them. glusterd retries a name that it could not resolve only after 3 s.
 * Each name is made from its address, so that a caller cannot redirect the name of another server.
 */
export async function learnNames(
  nodes: string | null,
  { names, local }: { readonly names: HostNames; readonly local: HostFiles },
): Promise<void> {
  const offeredNodes = (nodes ?? '').split(',').filter(isIp).map(parseIp);
  if (offeredNodes.length === 0) return;
  const { settings, left } = await localStore(local).recall();
  if (settings !== null || left !== null) return;
  const allNodes = new Set([...(await names.named()), ...offeredNodes]);
  // If others have filled the list, the agent adds the names of the pool's peers a moment later.
  if (allNodes.size <= maxNodes) await names.assign([...allNodes]);
}

/**
 * A new server that has the address of a lost one takes its place in the storage pool. Any machine
 * can ask for this, as for `peer probe`. So it does nothing if this server's glusterd is in a pool,
 * and if another master is expected.
 */
export async function rejoinPool(text: string | null, ports: RejoinPorts): Promise<void> {
  if (text === null) return;
  // This takes longer than a request. Later ones wait for the same attempt.
  currentRejoin ??= takePlace(text, ports).finally(() => {
    currentRejoin = null;
  });
  await currentRejoin;
}

let currentRejoin: Promise<void> | null = null;

async function takePlace(text: string, ports: RejoinPorts): Promise<void> {
  const { local, glusterd, addresses } = ports;
  const pool = parsePool(text);
  const self = pool?.members.find(({ ip }) => addresses().includes(ip))?.ip;
  if (pool === null || self === undefined) return;
  const master = (await readTerms(local))?.master ?? null;
  if (master !== null && !pool.members.some(({ ip }) => ip === master)) return;
  if ((await glusterd.isPooled()) || (await glusterd.volumes()).length > 0) return;
  await glusterd.takePlace(self, pool, () => isAccepted(ports.pool, self));
}

interface RejoinPorts {
  readonly local: Pick<HostFiles, 'read'>;
  readonly glusterd: Pick<Glusterd, 'isPooled' | 'volumes' | 'takePlace'>;
  readonly pool: Pick<StoragePool, 'peers' | 'peersOf'>;
  readonly addresses: () => readonly Ip[];
}

const uuidForm = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;

/** Null for anything else, because the text becomes names and contents of glusterd's files. */
function parsePool(text: string): PoolRecord | null {
  try {
    const { opVersion, members } = JSON.parse(text) as PoolRecord;
    const isValid =
      (opVersion === null || Number.isInteger(opVersion)) &&
      members.length <= maxNodes &&
      members.every(({ ip, uuid }) => isIp(ip) && uuidForm.test(uuid));
    return isValid
      ? { opVersion, members: members.map((member) => ({ ...member, ip: parseIp(member.ip) })) }
      : null;
  } catch {
    return null;
  }
}

/** Whether the cluster's offer to join was sealed with this server's join secret. */
export type Seal = 'missing' | 'wrong' | 'right';

interface Offer {
  readonly cluster: ClusterRecord | null;
  readonly join: JoinMaterial | null;
  readonly node: Ip | null;
}

export function checkSeal(
  secret: Secret,
  { cluster, join, node }: Offer,
  { images, seal }: { readonly images: readonly string[]; readonly seal: SealText },
): Seal {
  const offeredSeal = node === null ? undefined : join?.seals?.[node];
  if (cluster === null || join === null || node === null || offeredSeal === undefined)
    return 'missing';
  const { managers, token } = join;
  const expectedSeal = seal(secret, sealedText({ cluster, node, images, managers, token }));
  return expectedSeal === offeredSeal ? 'right' : 'wrong';
}
