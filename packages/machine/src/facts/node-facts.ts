import {
  type Containers,
  clusterPort,
  type DockerSetup,
  type Glusterd,
  type HostFiles,
  krillPortOf,
  type NodeFacts,
  nginxHealthPort,
  type Ports,
  paths,
  proofText,
  roleOf,
  servedPorts,
  swarmPorts,
  usualSettings,
} from '@krillmanager/core';
import { localStore, MissingProgramError } from '@krillmanager/host';
import type { OwnStorageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { readTerms } from '../enrolment/enrolment-terms.ts';
import { findFormerResolvers, findStaleHosts } from './resolvers.ts';

/** Facts that only the operating system knows. */
type MachineFacts = Omit<
  NodeFacts,
  'release' | 'docker' | 'gluster' | 'swarm' | 'cluster' | 'takenPorts' | 'recruit'
>;

interface FactPorts extends Pick<Ports, 'swarm' | 'pool' | 'seal'> {
  readonly storageTls: OwnStorageTls;
  readonly containers: Containers;
  readonly glusterd: Glusterd;
  readonly local: HostFiles;
}

export interface FactSources {
  readonly ports: FactPorts;
  readonly release: string;
  /** TCP ports on which any program listens. */
  readonly listening: () => Promise<readonly number[]>;
  readonly machine: () => Promise<MachineFacts>;
}

/** This node's facts, from the machine, dockerd and glusterd. Null if a daemon does not answer. */
export async function nodeFacts(sources: FactSources): Promise<NodeFacts> {
  const { ports, release } = sources;
  const { containers, swarm, local } = ports;
  // Read first. Otherwise a service that starts a moment later would look like another program.
  const listeningPorts = await sources.listening();
  const [localState, runningNames, docker, glusterAnswer, membership] = await Promise.all([
    localStore(local).load(),
    runningParts(containers).catch(() => null),
    dockerSetup(ports),
    askGlusterd(ports),
    swarm.membership().catch(() => null),
  ]);
  const state = membership?.state ?? 'unknown';
  const isWaiting = localState.cluster === null && localState.left === null;
  const { master = null, secret = null } = (isWaiting ? await readTerms(local) : null) ?? {};
  const ownPorts = [
    ...portsOf(runningNames ?? [], localState.settings ?? usualSettings),
    ...(state === 'inactive' ? [] : swarmPorts),
    ...(localState.cluster === null ? [] : [clusterPort]),
  ];
  const offlineGluster =
    glusterAnswer.gluster === null
      ? await offlineGlusterFacts(ports, localState.settings !== null)
      : {};
  const risks = await readRisks(ports, docker, localState.settings, membership?.leader);
  const storageTls = await ports.storageTls.facts();
  // Read last, because the caller compares this clock with its own.
  const machine = { ...(await sources.machine()), ...(storageTls && { storageTls }) };
  return {
    ...machine,
    release,
    ...docker,
    ...glusterAnswer,
    ...offlineGluster,
    ...risks,
    ...(storageTls === null && { hasOwnGlusterTls: true }),
    swarm: { clusterId: membership?.clusterId ?? null, state },
    cluster: localState.cluster,
    ...(localState.left !== null && { leaving: true }),
    ...(localState.outlived && { outlived: true }),
    ...(secret && { recruit: { master, proof: ports.seal(secret, proofText(machine)) } }),
    // While Docker does not answer, the listening programs may be the product's own.
    takenPorts:
      runningNames === null ? [] : listeningPorts.filter((port) => !ownPorts.includes(port)),
  };
}

/** `init` only warns of these, so a failure to read them must not stop it. */
async function readRisks(
  ports: FactPorts,
  { docker }: DockerSetup,
  settings: typeof usualSettings | null,
  isLeader = false,
): Promise<Pick<NodeFacts, 'formerResolvers' | 'staleHosts' | 'hasAutolock'>> {
  if (docker === null) return {};
  const role = roleOf(settings ?? usualSettings);
  const [formerResolvers, staleHosts, hasAutolock] = await Promise.all([
    findFormerResolvers(ports, docker.rootDir, role).catch(() => []),
    findStaleHosts(ports, docker.rootDir, role).catch(() => []),
    isLeader && ports.swarm.hasAutolock().catch(() => false),
  ]);
  return {
    ...(formerResolvers.length > 0 && { formerResolvers }),
    ...(staleHosts.length > 0 && { staleHosts }),
    ...(hasAutolock && { hasAutolock }),
  };
}

async function runningParts(containers: Containers): Promise<readonly string[]> {
  const allContainers = (await Promise.all([containers.list(), containers.singletons()])).flat();
  return allContainers.filter(({ running }) => running).map(({ name }) => name);
}

/** The ports on which these services listen in the host's network. */
export function portsOf(
  parts: readonly string[],
  settings: typeof usualSettings,
): readonly number[] {
  const { rsync, ...nginx } = servedPorts(settings);
  const portsByService: Readonly<Record<string, readonly number[]>> = {
    nginx: [...Object.values(nginx), nginxHealthPort],
    rsyncd: [rsync],
    krill: [krillPortOf(settings)],
  };
  // While one container takes over from another, their names have a suffix.
  return parts.flatMap((part) => portsByService[part.replace(/\..*/, '')] ?? []);
}

type GlusterAnswer = Pick<NodeFacts, 'gluster' | 'lacksGluster'>;

/** The facts after a query to glusterd has failed. */
export const withoutGluster = (error: unknown): GlusterAnswer => ({
  gluster: null,
  ...(error instanceof MissingProgramError && { lacksGluster: true }),
});

const askGlusterd = (ports: FactPorts): Promise<GlusterAnswer> =>
  glusterFacts(ports).then((gluster) => ({ gluster }), withoutGluster);

async function glusterFacts({ pool, glusterd }: FactPorts): Promise<NodeFacts['gluster']> {
  const [peers, version, family, uuid, opVersion] = await Promise.all([
    pool.peers(),
    pool.version(),
    glusterd.family(),
    glusterd.uuid(),
    glusterd.opVersion(),
  ]);
  const connectedPeers = peers.filter(({ state, connected }) => state === 'member' && connected);
  return {
    version,
    ...(uuid !== null && { uuid }),
    ...(opVersion !== null && { opVersion }),
    peers: peers.flatMap(({ hosts }) => hosts),
    connected: connectedPeers.flatMap(({ hosts }) => hosts),
    family,
  };
}

async function offlineGlusterFacts({ glusterd }: FactPorts, isMember: boolean) {
  const uuid = await glusterd.uuid().catch(() => null);
  const willRestart = isMember && (await glusterd.hasFailed().catch(() => false));
  return {
    ...(uuid !== null && { glusterUuid: uuid }),
    ...(willRestart && { glusterStarts: true as const }),
  };
}

export async function dockerSetup({
  containers,
  local,
}: Pick<FactPorts, 'containers' | 'local'>): Promise<DockerSetup> {
  const configuration = (await local.read(paths.dockerConfiguration).catch(() => null)) ?? '';
  const docker = await containers.info().catch(() => null);
  const hasNftables =
    docker?.nftablesWithoutSwarm || /"firewall-backend"\s*:\s*"nftables"/.test(configuration);
  const allowsSwarm = /"iptables"\s*:\s*false|"swarm-nftables"\s*:\s*true/.test(configuration);
  return {
    docker,
    ...(/"live-restore"\s*:\s*true/.test(configuration) && { configuresLiveRestore: true }),
    ...(hasNftables && !allowsSwarm && { nftablesExcludesSwarm: true }),
  };
}
