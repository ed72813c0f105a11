/**
 * Enrolment: a new server (slave) prepares its firewall, host names and GlusterFS for the cluster, at the request of
 * the server that runs `init` (master). The request's seal is an HMAC with the slave's join secret (docs/adr/0014).
 * Invariant: a request changes nothing unless its seal is right, and it comes from the master that `--master` has
 * named, if any. A server without a secret obeys nobody.
 */
import { timingSafeEqual } from 'node:crypto';
import {
  type Enrolment,
  enrolmentSchema,
  enrolmentText,
  familyOf,
  type Glusterd,
  type HostFiles,
  type HostNames,
  type Ip,
  isAccepted,
  isSameJson,
  oneAtATime,
  parseOrNull,
  type SealedEnrolment,
  type SealText,
  type StoragePool,
} from '@krillmanager/core';
import { localStore } from '@krillmanager/host';
import type { OwnStorageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { readTerms } from './enrolment-terms.ts';

export interface JoinPorts {
  readonly glusterd: Glusterd;
  readonly names: HostNames;
  readonly admitNodes: (nodes: readonly Ip[]) => Promise<void>;
}

interface EnrolmentPorts extends JoinPorts {
  readonly local: HostFiles;
  readonly pool: Pick<StoragePool, 'peers' | 'peersOf'>;
  readonly storageTls: OwnStorageTls;
  readonly seal: SealText;
}

/** One at a time, because glusterd may restart. That takes longer than a master waits for its answer. */
const enqueue = oneAtATime();

export async function answerEnrolment(
  request: SealedEnrolment,
  caller: Ip | null,
  ports: EnrolmentPorts,
): Promise<void> {
  // Checked before the queue, so that strangers cannot fill it.
  const enrolment = await unseal(request, caller, ports);
  if (enrolment !== null) await enqueue(() => obey(enrolment, ports));
}

async function unseal(
  { enrolment, seal: offeredSeal }: SealedEnrolment,
  caller: Ip | null,
  { local, storageTls, seal }: EnrolmentPorts,
): Promise<Enrolment | null> {
  const { master = null, secret = null } = (await readTerms(local)) ?? {};
  if (secret === null || (master !== null && master !== caller)) return null;
  const text = enrolmentText(enrolment, (await storageTls.facts())?.certificate);
  return sealsMatch(seal(secret, text), offeredSeal)
    ? parseOrNull(enrolment, enrolmentSchema)
    : null;
}

async function obey({ node, nodes, trust, pool }: Enrolment, ports: EnrolmentPorts): Promise<void> {
  const { local, storageTls, glusterd } = ports;
  const { cluster, left } = await localStore(local).load();
  if (cluster !== null || left !== null) return;
  const isPrepared =
    isSameJson(await localStore(local).enrolled(), nodes) &&
    new Set(await ports.names.named()).isSupersetOf(new Set(nodes));
  if (!isPrepared) await prepareForNodes(node, nodes, ports);
  if (trust !== undefined) {
    // Turn TLS on before adopting the trust list: the master takes that list as the sign that all is done.
    if (trust.tls) await storageTls.turn(true);
    await storageTls.adopt(trust);
    await storageTls.turn(trust.tls);
  }
  if (pool !== undefined && (await isStandalone(glusterd)))
    await glusterd.assumeIdentity(node, pool, () => isAccepted(ports.pool, node));
}

/** Also runs on the founder. The host names come last, because the master takes them as the sign of completion. */
export async function prepareForNodes(
  self: Ip,
  nodes: readonly Ip[],
  { admitNodes, glusterd, names }: JoinPorts,
): Promise<void> {
  await admitNodes(nodes);
  // Debian's glusterd uses IPv4 only, unless it is configured otherwise.
  if ((await glusterd.family()) !== familyOf(self) && (await isStandalone(glusterd)))
    await glusterd.setAddressFamily(familyOf(self));
  // Before glusterd needs them: it retries a name that it could not resolve only after 3 s.
  await names.assign([...new Set([...(await names.named()), ...nodes])]);
}

const isStandalone = async (glusterd: Glusterd): Promise<boolean> =>
  !(await glusterd.isPooled()) && (await glusterd.volumes()).length === 0;

/** Compares in constant time, so that the duration reveals nothing about the seal. */
const sealsMatch = (expected: string, offered: string): boolean =>
  offered.length === expected.length &&
  timingSafeEqual(Buffer.from(expected, 'latin1'), Buffer.from(offered, 'latin1'));
