import { join } from 'node:path';
import {
  addressesSchema,
  clusterSchema,
  type HostFiles,
  hasTlsOptions,
  type Ip,
  joinSchema,
  keyOfferSchema,
  memberSchema,
  messageOf,
  onVolume,
  ownAddress,
  paths,
  readRecord,
  readSettings,
  type ServingSpec,
  servingSchema,
  trustSchema,
  type VolumeFiles,
  volumeName,
} from '@krillmanager/core';
import { imagesToLoad } from '@krillmanager/docker';
import type { LocalStore, Memory } from '@krillmanager/host';
import { readHeldUpdate, readReport } from '@krillmanager/host';
import { joinRequestSchema, requestPath } from '@krillmanager/peers/cluster-port/requests';
import { isDrained, selfOf } from '@krillmanager/tasks';
import { checkSeal, readTerms } from '../machine/recruitment.ts';
import { avoidingNodes, drainedSpec, withoutIpv6 } from './adapt-spec.ts';
import { isUnreadable } from './follow-peers.ts';
import type { NodePorts } from './node-ports.ts';
import { servingFiles } from './serving-files.ts';
import type { LagView, PoolView, RecruitView, TlsView, View, VolumeView } from './view.ts';

/** The view without the agent's own attempts. */
type NodeView = Omit<View, 'tried'>;

/**
 * Observes everything once. A null in the view means that a part did not answer.
 * @throws Error that names the part of this machine that could not be read
 */
export async function observeNode(ports: NodePorts, store: LocalStore): Promise<NodeView> {
  const memory = await during('reading what is stored on this node', store.recall());
  const [mount, swarm] = await Promise.all([
    during('looking at the mount', ports.mount.state()),
    orNull(ports.swarm.membership()),
  ]);
  const addresses = ports.addresses();
  const out = swarm?.state === 'inactive' || swarm?.state === 'error';
  const looks = mount.mounted && mount.answering;
  const { volume, ...unread } = looks
    ? await seeVolume(ports, memory, out).then(seen, unseen)
    : seen(null);
  const reachable = volume === null ? null : ports.volume;
  const given = memory.serving && avoidingNodes(memory.serving.spec, ports.withKrillPortTaken());
  const reached = given === null || ports.hasIpv6() ? given : withoutIpv6(given);
  const spec =
    reached !== null && isDrained({ memory, addresses }) ? drainedSpec(reached) : reached;
  const self = selfOf({ memory, addresses });
  const inactive = swarm?.state === 'inactive';
  const isServed = volume !== null && mount.holds === undefined;
  const settled = isServed && self !== null && memory.left === null;
  const terms =
    memory.cluster === null || inactive
      ? during('reading which masters may add this server', seeTerms(ports, volume))
      : null;
  const krillBlockedBy = await ports.local.read(paths.krillBlocked);
  // Each of these may take long while the node is busy, so none waits for another.
  const [
    { files, volumeProblem },
    named,
    recruit,
    standing,
    family,
    storageTls,
    pool,
    containers,
    missingImages,
    lag,
    lacksRepository,
  ] = await Promise.all([
    seeFiles(spec, ports.local, reachable),
    during('reading the names of the nodes', ports.names.named()),
    terms,
    ports.membership.look({ memory, addresses, seesVolume: volume !== null, krillBlockedBy }),
    during("reading glusterd's options", ports.glusterd.family()),
    during("reading GlusterFS's certificates", seeTls(ports, memory)),
    // A question to glusterd starts a process, so it is asked only if the answer matters.
    settled ? null : orNull(seePool(ports)),
    orNull(ports.containers.list()),
    orNull(imagesToLoad(ports.images, ports)),
    observeLag(ports),
    given?.follower !== undefined && volume === null && (!looks || isUnreadable(ports.volume)),
  ]);
  return {
    nowMs: ports.clock.now(),
    recruitedOver: ports.recruitedOver(),
    memory,
    role: ports.role,
    addresses,
    named,
    recruit,
    standing,
    krillBlockedBy,
    family,
    storageTls,
    pool,
    mount,
    volume,
    swarm,
    containers,
    missingImages: missingImages ?? [],
    imageReload: ports.imageRepair().reload,
    files,
    lag,
    lacksRepository,
    volumeProblem: unread.volumeProblem ?? volumeProblem,
  };
}

const seen = (volume: VolumeView | null) => ({ volume, volumeProblem: null });
const unseen = (error: unknown) => ({
  volume: null,
  volumeProblem: messageOf(error),
});

async function seeVolume(
  { volume, addresses, clock }: NodePorts,
  memory: Memory,
  out: boolean,
): Promise<VolumeView> {
  const readAtMs = clock.now();
  const [settings, join, trust] = await Promise.all([
    readSettings(volume),
    readRecord(volume, onVolume.joinMaterial, joinSchema),
    readRecord(volume, onVolume.storageTrust, trustSchema),
  ]);
  const nodes = settings?.nodes ?? join?.nodes ?? memory.settings?.nodes ?? [];
  const self = ownAddress(nodes, addresses());
  const [cluster, member, askedAtMs, wanted, admitted, evicted, offer] = await Promise.all([
    readRecord(volume, onVolume.cluster, clusterSchema),
    self && readRecord(volume, onVolume.member(self), memberSchema),
    out && self !== null ? seeRequest(volume, self) : null,
    self && readRecord(volume, onVolume.wanted(self), servingSchema),
    readRecord(volume, onVolume.admitted, addressesSchema),
    isEvicted(volume, self === null ? addresses() : [self]),
    trust?.renewal && self ? readRecord(volume, onVolume.keyOffer(self), keyOfferSchema) : null,
  ]);
  return {
    readAtMs,
    cluster,
    settings,
    join,
    member,
    askedAtMs,
    wanted,
    evicted,
    trust,
    offered: offer?.renewal ?? null,
    admitted: admitted ?? [],
  };
}

/** The terms apply until this server is a member of the Swarm, which it joins by a token. */
async function seeTerms(ports: NodePorts, volume: VolumeView | null): Promise<RecruitView | null> {
  const terms = await readTerms(ports.local);
  if (terms === null) return null;
  const { master, secret } = terms;
  if (secret === null) return { master, seal: null };
  const { cluster = null, join = null } = volume ?? {};
  const node = ownAddress(join?.nodes ?? [], ports.addresses());
  return { master, seal: checkSeal(secret, { cluster, join, node }, ports) };
}

/**
 * The volume's options are the sign to change to TLS, once this node has the list of certificates. A node
 * that has missed them cannot reach its peers' glusterd any more, so it also asks their agents.
 */
async function seeTls(ports: NodePorts, { settings }: Memory): Promise<TlsView | null> {
  const facts = await ports.storageTls.facts();
  if (facts === null) return null;
  if (facts.isOn || !facts.serial || settings === null) return { ...facts, isDue: false };
  const volume = await orNull(ports.pool.volume(volumeName));
  if (hasTlsOptions(volume?.options)) return { ...facts, isDue: true };
  const others = settings.nodes.filter((ip) => !ports.addresses().includes(ip));
  const told = await Promise.all(others.map((ip) => ports.agents.status(ip)));
  return { ...facts, isDue: told.some((each) => each?.storageTls && each.cluster !== null) };
}

async function seeRequest(volume: VolumeFiles, ip: Ip): Promise<number | null> {
  const asked = await readRecord(volume, requestPath({ ip, wants: 'join' }), joinRequestSchema);
  return asked && (asked.atMs ?? 0);
}

/** The settings may no longer list this node's former address, so all its addresses are checked. */
async function isEvicted(volume: VolumeFiles, addresses: readonly Ip[]): Promise<boolean> {
  // A missing file is looked up on every brick. One listing replaces a question for each address.
  const known = await volume.list(onVolume.nodes);
  for (const ip of addresses.filter((address) => known.includes(address))) {
    if ((await volume.read(onVolume.evicted(ip))) !== null) return true;
  }
  return false;
}

/**
 * Files that the volume does not return stay unchanged here. The problem is reported, because a
 * certificate that is never renewed expires.
 */
async function seeFiles(spec: ServingSpec | null, local: HostFiles, volume: VolumeFiles | null) {
  try {
    return { files: await servingFiles(spec, local, volume), volumeProblem: null };
  } catch (error) {
    const look = servingFiles(spec, local, null);
    const files = await during('reading the files of the serving stack', look);
    return { files, volumeProblem: messageOf(error) };
  }
}

async function seePool({ pool }: NodePorts): Promise<PoolView> {
  const volume = await pool.volume(volumeName);
  return {
    peers: await pool.peers(),
    volumeExists: volume !== null,
    volumeStarted: volume?.status === 'started',
  };
}

const orNull = <T>(answer: Promise<T>): Promise<T | null> => answer.catch(() => null);

const during = <T>(what: string, look: Promise<T>): Promise<T> =>
  look.catch((cause: unknown) => {
    throw new Error(`${what}: ${messageOf(cause)}`, { cause });
  });

/** krillsync checks its source every second, but not while it processes an update. */
const workingAfterMs = 10_000;

/** Reads further details only if this node is behind. */
export async function observeLag(
  { lag, containers }: Pick<NodePorts, 'lag' | 'containers'>,
  state: string = join(paths.publish, 'state'),
): Promise<LagView | null> {
  const found = lag();
  if (found === null || (await readHeldUpdate(state)) !== null) return null;
  const health = await readReport(join(state, 'health.json'));
  const { fault, error, at, sourceSeenAt } = health;
  // For example a full disk. krillsync is then unhealthy, which is handled elsewhere.
  if (fault === 'local') return null;
  const silentMs = Date.parse(String(at)) - Date.parse(String(sourceSeenAt));
  const running = await containers.singletons().catch(() => null);
  return {
    ...found,
    working: error === null && silentMs > workingAfterMs,
    // If Docker does not answer, Krill may run.
    runsKrill: running?.some((each) => each.name === 'krill' && each.running) ?? true,
  };
}
