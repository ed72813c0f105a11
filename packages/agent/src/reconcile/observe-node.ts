/**
 * Collects the view from which the reconcile loop chooses its next action: the agent's state on the
 * local disk (`memory`), the records on the shared volume, GlusterFS, Docker, and the configuration
 * files of NGINX and rsyncd.
 *
 * Invariant: observing changes nothing on the node. If the volume, glusterd or dockerd does not
 * answer, its part of the view is null, so that the loop can still repair the rest.
 */

import { join } from 'node:path';
import {
  addressesSchema,
  clusterSchema,
  damagedRecord,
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
import { drainedSpec, withBackupUpstreams, withoutIpv6 } from './adapt-spec.ts';
import { isRepositoryUnreadable } from './follow-peers.ts';
import type { NodePorts } from './node-ports.ts';
import { compareServingFiles } from './serving-files.ts';
import type { JoinTermsView, LagView, PoolView, TlsView, View, VolumeView } from './view.ts';

/** The view without the agent's own attempts. */
type NodeView = Omit<View, 'attempts'>;

/** @throws Error if local state cannot be read. Its message names the part */
export async function observeNode(ports: NodePorts, store: LocalStore): Promise<NodeView> {
  const memory = await withErrorContext('reading what is stored on this node', store.recall());
  const [mount, swarm] = await Promise.all([
    withErrorContext('looking at the mount', ports.mount.state()),
    orNull(ports.swarm.membership()),
  ]);
  const addresses = ports.addresses();
  const isOutsideSwarm = swarm?.state === 'inactive' || swarm?.state === 'error';
  const isMountUsable = mount.mounted && mount.answering;
  const { volume, ...volumeRead } = isMountUsable
    ? await readVolumeRecords(ports, memory, isOutsideSwarm).then(volumeSuccess, volumeFailure)
    : volumeSuccess(null);
  const volumeFiles = volume === null ? null : ports.volume;
  const baseSpec =
    memory.serving && withBackupUpstreams(memory.serving.spec, ports.withKrillPortTaken());
  const hostSpec = baseSpec === null || ports.hasIpv6() ? baseSpec : withoutIpv6(baseSpec);
  const spec =
    hostSpec !== null && isDrained({ memory, addresses }) ? drainedSpec(hostSpec) : hostSpec;
  const self = selfOf({ memory, addresses });
  const isSwarmInactive = swarm?.state === 'inactive';
  const isVolumeHealthy = volume !== null && mount.holds === undefined;
  const isSettledMember = isVolumeHealthy && self !== null && memory.left === null;
  const pendingJoinTerms =
    memory.cluster === null || isSwarmInactive
      ? withErrorContext(
          'reading which masters may add this server',
          observeJoinTerms(ports, volume),
        )
      : null;
  const krillBlockedBy = await ports.local.read(paths.krillBlocked);
  // Each of these may take long while the node is busy, so none waits for another.
  const [
    { files, volumeProblem },
    hostsFileIps,
    joinTerms,
    standing,
    family,
    storageTls,
    pool,
    containers,
    missingImages,
    lag,
    lacksRepository,
  ] = await Promise.all([
    observeServingFiles(spec, ports.local, volumeFiles),
    withErrorContext('reading the names of the nodes', ports.names.named()),
    pendingJoinTerms,
    ports.membership.check({ memory, addresses, seesVolume: volume !== null, krillBlockedBy }),
    withErrorContext("reading glusterd's options", ports.glusterd.family()),
    withErrorContext("reading GlusterFS's certificates", observeStorageTls(ports, memory)),
    // A question to glusterd starts a process, so it is asked only if the answer matters.
    isSettledMember ? null : orNull(observePool(ports)),
    orNull(ports.containers.list()),
    orNull(imagesToLoad(ports.images, ports)),
    observeLag(ports),
    // This matters only if krillsync can copy from the other nodes instead of the volume.
    baseSpec?.follower !== undefined &&
      volume === null &&
      (!isMountUsable || isRepositoryUnreadable(ports.volume)),
  ]);
  return {
    nowMs: ports.clock.now(),
    recruitedOver: ports.recruitedOver(),
    memory,
    role: ports.role,
    addresses,
    hostsFileIps,
    joinTerms,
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
    volumeProblem: volumeRead.volumeProblem ?? volumeProblem,
    recordFault: volumeRead.recordFault,
  };
}

const volumeSuccess = (volume: VolumeView | null) => ({
  volume,
  volumeProblem: null,
  recordFault: null,
});
const volumeFailure = (error: unknown) => ({
  volume: null,
  volumeProblem: messageOf(error),
  recordFault: damagedRecord(error),
});

async function readVolumeRecords(
  { volume, addresses, clock }: NodePorts,
  memory: Memory,
  isOutsideSwarm: boolean,
): Promise<VolumeView> {
  const readAtMs = clock.now();
  const [settings, join, trust] = await Promise.all([
    readSettings(volume),
    readRecord(volume, onVolume.joinMaterial, joinSchema),
    readRecord(volume, onVolume.storageTrust, trustSchema),
  ]);
  const nodes = settings?.nodes ?? join?.nodes ?? memory.settings?.nodes ?? [];
  const self = ownAddress(nodes, addresses());
  const [cluster, member, joinRequestedAtMs, wanted, admitted, evicted, offer] = await Promise.all([
    readRecord(volume, onVolume.cluster, clusterSchema),
    self && readRecord(volume, onVolume.member(self), memberSchema),
    isOutsideSwarm && self !== null ? readJoinRequestTime(volume, self) : null,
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
    joinRequestedAtMs,
    wanted,
    evicted,
    trust,
    offeredRenewal: offer?.renewal ?? null,
    admitted: admitted ?? [],
  };
}

/**
 * The join terms limit who may add this server: a master's address, a join secret, or both. They
 * apply until it has joined the Swarm. `seal` says whether the master has proved that it knows the
 * secret.
 */
async function observeJoinTerms(
  ports: NodePorts,
  volume: VolumeView | null,
): Promise<JoinTermsView | null> {
  const terms = await readTerms(ports.local);
  if (terms === null) return null;
  const { master, secret } = terms;
  if (secret === null) return { master, seal: null };
  const { cluster = null, join = null } = volume ?? {};
  const node = ownAddress(join?.nodes ?? [], ports.addresses());
  return { master, seal: checkSeal(secret, { cluster, join, node }, ports) };
}

/**
 * Finds out whether this node must switch GlusterFS to TLS. That is due once it has the list of
 * trusted certificates (`serial`), and the volume has the TLS options. A node that missed the
 * change of options can no longer reach its peers' glusterd, so it also asks their agents.
 */
async function observeStorageTls(ports: NodePorts, { settings }: Memory): Promise<TlsView | null> {
  const facts = await ports.storageTls.facts();
  if (facts === null) return null;
  if (facts.isOn || !facts.serial || settings === null) return { ...facts, isDue: false };
  const volume = await orNull(ports.pool.volume(volumeName));
  if (hasTlsOptions(volume?.options)) return { ...facts, isDue: true };
  const peers = settings.nodes.filter((ip) => !ports.addresses().includes(ip));
  const peerStatuses = await Promise.all(peers.map((ip) => ports.agents.status(ip)));
  return {
    ...facts,
    isDue: peerStatuses.some((status) => status?.storageTls && status.cluster !== null),
  };
}

async function readJoinRequestTime(volume: VolumeFiles, ip: Ip): Promise<number | null> {
  const request = await readRecord(volume, requestPath({ ip, wants: 'join' }), joinRequestSchema);
  return request && (request.atMs ?? 0);
}

/** Whether the volume has a marker that tells this node to leave, under any of these addresses. */
async function isEvicted(volume: VolumeFiles, addresses: readonly Ip[]): Promise<boolean> {
  // A missing file is looked up on every brick. One listing replaces a question for each address.
  const nodeDirectories = await volume.list(onVolume.nodes);
  for (const ip of addresses.filter((address) => nodeDirectories.includes(address))) {
    if ((await volume.read(onVolume.evicted(ip))) !== null) return true;
  }
  return false;
}

/**
 * If a file cannot be read on the volume, the local copies are used. The error is still reported,
 * because a TLS certificate that is never updated will expire.
 */
async function observeServingFiles(
  spec: ServingSpec | null,
  local: HostFiles,
  volume: VolumeFiles | null,
) {
  try {
    return { files: await compareServingFiles(spec, local, volume), volumeProblem: null };
  } catch (error) {
    const localComparison = compareServingFiles(spec, local, null);
    const files = await withErrorContext('reading the files of the serving stack', localComparison);
    return { files, volumeProblem: messageOf(error) };
  }
}

async function observePool({ pool }: NodePorts): Promise<PoolView> {
  const volume = await pool.volume(volumeName);
  return {
    peers: await pool.peers(),
    volumeExists: volume !== null,
    volumeStarted: volume?.status === 'started',
  };
}

const orNull = <T>(answer: Promise<T>): Promise<T | null> => answer.catch(() => null);

const withErrorContext = <T>(what: string, work: Promise<T>): Promise<T> =>
  work.catch((cause: unknown) => {
    throw new Error(`${what}: ${messageOf(cause)}`, { cause });
  });

/** krillsync checks its source every second, but not while it processes an update. */
const syncingAfterMs = 10_000;

/**
 * Null if this node does not lag, or if neither a restart nor a remount can help, as with a held
 * update.
 */
export async function observeLag(
  { lag, containers }: Pick<NodePorts, 'lag' | 'containers'>,
  state: string = join(paths.publish, 'state'),
): Promise<LagView | null> {
  const currentLag = lag();
  if (currentLag === null || (await readHeldUpdate(state)) !== null) return null;
  const health = await readReport(join(state, 'health.json'));
  const { fault, error, at, sourceSeenAt } = health;
  // For example a full disk. krillsync is then unhealthy, which is handled elsewhere.
  if (fault === 'local') return null;
  const sourceUncheckedMs = Date.parse(String(at)) - Date.parse(String(sourceSeenAt));
  const swarmContainers = await containers.singletons().catch(() => null);
  return {
    ...currentLag,
    isSyncing: error === null && sourceUncheckedMs > syncingAfterMs,
    // If Docker does not answer, assume that Krill runs here.
    runsKrill:
      swarmContainers?.some((container) => container.name === 'krill' && container.running) ?? true,
  };
}
