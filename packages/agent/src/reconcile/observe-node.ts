/**
 * Collects the view from which the reconcile loop chooses its next action: the agent's state on the
 * local disk (`localState`), the records on the shared volume, GlusterFS, Docker, and the configuration
 * files of NGINX and rsyncd.
 *
 * Invariant: observing changes nothing on the node. If the volume, glusterd or dockerd does not
 * answer, its part of the view is null or empty, so that the loop can still repair the rest.
 */

import {
  damagedRecord,
  type HostFiles,
  hasTlsOptions,
  type Ip,
  messageOf,
  ownAddress,
  paths,
  type ServingSpec,
  volumeName,
  withErrorContext,
} from '@krillmanager/core';
import { imagesToLoad } from '@krillmanager/docker';
import type { LocalState, LocalStore } from '@krillmanager/host';
import { checkSeal, readTerms, type Seal } from '@krillmanager/machine/enrolment/enrolment-terms';
import { isDrained, selfOf } from '@krillmanager/tasks';
import { drainedSpec, withBackupUpstreams, withoutIpv6 } from './adapt-spec.ts';
import { isRepositoryUnreadable } from './decide/follow-peers.ts';
import type { NodePorts } from './node-ports.ts';
import { observeLag } from './observe-lag.ts';
import { readVolumeRecords } from './read-volume-records.ts';
import { asVolume, compareServingFiles, type FileSource } from './serving-files.ts';
import type { PoolView, TlsView, View, VolumeView } from './view.ts';

/** @throws Error if local state cannot be read. Its message names the part */
export async function observeNode(
  ports: NodePorts,
  store: LocalStore,
): Promise<Omit<View, 'attempts'>> {
  const basics = await observeBasics(ports, store);
  const { localState, addresses, volume } = basics;
  const seesVolume = volume !== null;
  const spec = specForThisNode(ports, localState, addresses);
  const krillBlockedBy = await ports.local.read(paths.krillBlocked);
  // Each of these may take long while the node is busy, so none waits for another.
  const { serving, ...details } = await allByName({
    serving: observeServingFiles(
      spec,
      ports.local,
      seesVolume ? ports.volume : asVolume(ports.peerCertificate()),
    ),
    hostsFileIps: withErrorContext('reading the names of the nodes', ports.names.named()),
    joinSeal:
      localState.cluster === null
        ? withErrorContext("reading this server's join secret", observeJoinSeal(ports, volume))
        : null,
    standing: ports.membership.check({ localState, addresses, seesVolume, krillBlockedBy }),
    family: withErrorContext("reading glusterd's options", ports.glusterd.family()),
    storageTls: withErrorContext(
      "reading GlusterFS's certificates",
      observeStorageTls(ports, localState),
    ),
    pool: isPoolRelevant(basics) ? orNull(observePool(ports)) : null,
    containers: orNull(ports.containers.list()),
    missingImages: imagesToLoad(ports.images, ports).catch(() => []),
    lag: observeLag(ports),
    lacksRepository: lacksRepository(ports, basics, spec),
  });
  return {
    ...basics,
    ...details,
    nowMs: ports.clock.now(),
    role: ports.role,
    release: ports.release(),
    krillBlockedBy,
    imageReload: ports.imageReload(),
    files: serving.files,
    volumeProblem: basics.volumeProblem ?? serving.volumeProblem,
  };
}

/** The part of the view that decides what else must be observed. */
type Basics = Pick<
  View,
  'localState' | 'mount' | 'swarm' | 'addresses' | 'volume' | 'volumeProblem' | 'recordFault'
>;

async function observeBasics(ports: NodePorts, store: LocalStore): Promise<Basics> {
  const localState = await withErrorContext('reading what is stored on this node', store.load());
  const [mount, swarm] = await Promise.all([
    withErrorContext('looking at the mount', ports.mount.state()),
    orNull(ports.swarm.membership()),
  ]);
  const addresses = ports.addresses();
  const isOutsideSwarm = swarm?.state === 'inactive' || swarm?.state === 'error';
  const basics = { localState, mount, swarm, addresses };
  try {
    const volume = isUsable(mount)
      ? await readVolumeRecords(ports, localState, isOutsideSwarm)
      : null;
    return { ...basics, volume, volumeProblem: null, recordFault: null };
  } catch (error) {
    return {
      ...basics,
      volume: null,
      volumeProblem: messageOf(error),
      recordFault: damagedRecord(error),
    };
  }
}

const isUsable = (mount: View['mount']): boolean => mount.mounted && mount.answering;

/** A query to glusterd starts a process, so a healthy member does not ask about its pool. */
function isPoolRelevant({ localState, addresses, mount, volume }: Basics): boolean {
  // A mount can answer the agent while a killed process hangs in it. `holds` names that process.
  const mayNeedMount = volume === null || mount.holds !== undefined;
  const isMember = selfOf({ localState, addresses }) !== null;
  const isLeaving = localState.left !== null;
  return mayNeedMount || !isMember || isLeaving;
}

/** Whether Krill's RRDP files are unreadable. Checked only if the peers could supply them. */
async function lacksRepository(
  ports: NodePorts,
  { mount, volume }: Basics,
  spec: ServingSpec | null,
): Promise<boolean> {
  const canCopyFromPeers = spec?.follower !== undefined;
  if (!canCopyFromPeers || volume !== null) return false;
  if (!isUsable(mount)) return true;
  return isRepositoryUnreadable(ports.volume);
}

/** The specification of NGINX, rsyncd and krillsync. Null if the node has not got one yet. */
function specForThisNode(
  ports: NodePorts,
  localState: LocalState,
  addresses: readonly Ip[],
): ServingSpec | null {
  if (localState.serving === null) return null;
  // Another program listens on Krill's port there, so NGINX tries these nodes last.
  const nodesToAvoid = ports.withKrillPortTaken();
  let spec = withBackupUpstreams(localState.serving.spec, nodesToAvoid);
  if (!ports.hasIpv6()) spec = withoutIpv6(spec);
  if (isDrained({ localState, addresses })) spec = drainedSpec(spec);
  return spec;
}

async function observeJoinSeal(ports: NodePorts, volume: VolumeView | null): Promise<Seal> {
  const secret = (await readTerms(ports.local))?.secret ?? null;
  const { cluster = null, join = null } = volume ?? {};
  const node = ownAddress(join?.nodes ?? [], ports.addresses());
  return checkSeal(secret, { cluster, join, node }, ports);
}

/**
 * Finds out whether this node must switch GlusterFS to TLS. That is due once it has the list of
 * trusted certificates (`serial`), and the volume has the TLS options. A node that missed the
 * change of options can no longer reach its peers' glusterd, so it also asks their agents.
 * @returns null if the operator has given GlusterFS certificates of their own
 */
async function observeStorageTls(
  ports: NodePorts,
  { settings }: LocalState,
): Promise<TlsView | null> {
  const facts = await ports.storageTls.facts();
  if (facts === null) return null;
  if (facts.isOn || !facts.serial || settings === null) return { ...facts, isDue: false };
  const volume = await orNull(ports.pool.volume(volumeName));
  if (hasTlsOptions(volume?.options)) return { ...facts, isDue: true };
  const peers = settings.nodes.filter((ip) => !ports.addresses().includes(ip));
  const peerStatuses = await Promise.all(peers.map((ip) => ports.agents.status(ip)));
  return {
    ...facts,
    isUnknown: volume === null,
    isDue: peerStatuses.some((status) => status?.storageTls && status.cluster !== null),
  };
}

/**
 * If a file cannot be read on the volume, the local copies are used. The error is still reported,
 * because a TLS certificate that is never updated will expire.
 */
async function observeServingFiles(
  spec: ServingSpec | null,
  local: HostFiles,
  volume: FileSource | null,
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

/** `Promise.all` for an object: each result has the name of its promise. */
async function allByName<T extends object>(pending: T) {
  const entries = Object.entries(pending).map(async ([name, value]) => [name, await value]);
  return Object.fromEntries(await Promise.all(entries)) as { [Name in keyof T]: Awaited<T[Name]> };
}

const orNull = <T>(answer: Promise<T>): Promise<T | null> => answer.catch(() => null);
