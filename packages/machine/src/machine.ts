/**
 * The adapters of this server. Invariant: none of them caches, so every call asks a daemon, a disk or
 * the network. They connect when they are first used, and opening the machine changes nothing.
 */
import { createHmac, randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { clusterOfArchive } from '@krillmanager/backup/retention/archive-origin';
import { cleartextOf } from '@krillmanager/backup/retention/cleartext-remote';
import { uploadBackups } from '@krillmanager/backup/retention/off-site';
import type { Agents, Ip, NodeFacts, PeerQueries, Role } from '@krillmanager/core';
import { capabilitiesOf, onVolume, paths, Secret } from '@krillmanager/core';
import { containerLogs, dockerContainers, dockerSwarm } from '@krillmanager/docker';
import { readKrillPhase } from '@krillmanager/health/failover/krill-calls';
import {
  admitNodes,
  brickState,
  collectLocalFacts,
  containerUsage,
  hasIpv6,
  hostFiles,
  hostNames,
  installedRelease,
  ownAddresses,
  servedBelow,
  systemClock,
  systemdUnits,
  thisHolder,
} from '@krillmanager/host';
import { krillApi, throughNginx } from '@krillmanager/krill-api';
import { logRotation } from '@krillmanager/logs/log-rotation';
import { requestCounts } from '@krillmanager/logs/request-counts';
import { agentsClient } from '@krillmanager/peers/agents-client';
import { healBacklog } from '@krillmanager/storage/brick/heal-backlog';
import { ownBrick } from '@krillmanager/storage/brick/own-brick';
import { synchronousDirectories } from '@krillmanager/storage/brick/synchronous-directories';
import { glusterd, syncGlusterdWrites } from '@krillmanager/storage/glusterd/glusterd-options';
import { setHealSweeps } from '@krillmanager/storage/glusterd/heal-sweeps';
import { storageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { keyPorts } from '@krillmanager/storage/keys/key-ports';
import { glusterPool } from '@krillmanager/storage/pool/gluster-pool';
import { brickSeed } from '@krillmanager/storage/seed/brick-seed';
import { survivorPorts } from '@krillmanager/storage/survivors/running-bricks';
import { readClientMemory } from '@krillmanager/storage/volume/client-memory';
import { ownVolume } from '@krillmanager/storage/volume/volume-child';
import type { VolumeFilesOptions } from '@krillmanager/storage/volume/volume-files';
import { volumeLock } from '@krillmanager/storage/volume/volume-lock';
import { childJobs } from '@krillmanager/tasks';
import type { ObtainOptions } from '@krillmanager/tls/acme/public-certificate';
import { isAcmeDue, obtainCertificate } from '@krillmanager/tls/acme/public-certificate';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import { judgeServer } from '@krillmanager/tls/certificates/judge-pair';
import {
  nodeCertificates,
  opensslCertificates,
} from '@krillmanager/tls/certificates/openssl-certificates';
import { dockerUnit, stopKrill } from './docker/docker-unit.ts';
import { raftState } from './docker/raft-state.ts';
import { prepareForNodes } from './enrolment/answer-enrolment.ts';
import { nodeFacts } from './facts/node-facts.ts';
import { hasFreshTroubles, readSupervisorActions } from './krill/supervisor-reports.ts';
import { firewall, network } from './network.ts';
import { serverAdapters } from './server.ts';
import { becomeMirror, currentRole, openStore } from './store.ts';

const dockerSocket = { socketPath: '/run/docker.sock' } as const;

type VolumeTimeout = Pick<VolumeFilesOptions, 'timeoutMs'>;

export function openMachine(role: Role = currentRole(), timeout: VolumeTimeout = {}) {
  const base = openBase(role, timeout);
  const ownStorageTls = storageTls({ ...base, selfSigned: base.nodeCertificates.selfSigned });
  const client = agentsClient();
  return {
    ...base,

    // The other nodes
    agents: client as Agents,
    peers: client as PeerQueries,
    prepareForNodes: (self: Ip, nodes: readonly Ip[]) => prepareForNodes(self, nodes, base),
    becomeMirror: () => becomeMirror(ownStorageTls),

    // GlusterFS
    storageTls: ownStorageTls,
    keys: keyPorts(base),
    survivors: survivorPorts({ ...base, agents: client }),
    storage: {
      brickState: () => brickState(paths.brick),
      backlog: healBacklog(),
      setHealSweeps: (interval: 'usual' | 'hourly') => setHealSweeps(base.local, interval),
      syncGlusterdWrites,
      readClientMemory,
      krillOnBrick: synchronousDirectories(join(paths.brick, onVolume.krill)),
    },

    // The services
    docker: {
      unit: dockerUnit(),
      raftState: raftState(base.local),
      memoryOf: async (id: string) => (await containerUsage([id])).get(id)?.memory ?? null,
    },
    krill: {
      stop: stopKrill,
      readPhase: readKrillPhase,
      capabilities: async () => capabilitiesOf((await installedRelease()).krillPatches),
      hasFreshTroubles,
      readSupervisorActions,
      refreshParents: async (ca: string): Promise<void> => {
        await krillApi(throughNginx(base.files)).sync(ca, 'parents');
      },
    },
    isAcmeDue: () => isAcmeDue(base),
    tls: {
      obtainCertificate: (options: ObtainOptions) => obtainCertificate(base, options),
      judgeServer,
      isPair,
    },
    logs: { rotate: logRotation(base), requests: requestCounts(base.clock) },
    offSite: { uploadBackups, cleartextOf, clusterOfArchive },

    // This server
    server: serverAdapters(base.jobs),
    network,
    firewall,
  };
}

/** The adapters from which the others are made. */
const openBase = (role: Role, timeout: VolumeTimeout) => ({
  // Docker
  swarm: dockerSwarm(dockerSocket),
  containers: dockerContainers(dockerSocket),
  readLog: containerLogs(dockerSocket),

  // GlusterFS
  ...openStore(role, { ...ownVolume, ...timeout }),
  pool: glusterPool(),
  glusterd: glusterd(hostFiles(), systemdUnits()),
  brick: ownBrick(),
  brickSeed: brickSeed(),
  /** Allows one `init` at a time in the cluster. @param command names the holder to others */
  volumeLock: (command: string) => volumeLock(ownVolume, onVolume.lock, thisHolder(command)),
  acmeLock: (command: string) => volumeLock(ownVolume, onVolume.acmeLock, thisHolder(command)),

  // Certificates and secrets
  certificates: opensslCertificates(),
  nodeCertificates: nodeCertificates(),
  randomToken: () => new Secret(randomBytes(32).toString('hex')),
  seal: (secret: Secret, text: string) =>
    createHmac('sha256', secret.reveal()).update(text).digest('hex'),

  // This server
  local: hostFiles(),
  served: servedBelow(paths.publish),
  units: systemdUnits(),
  jobs: childJobs(),
  clock: systemClock,
  names: hostNames(),
  addresses: ownAddresses,
  hasIpv6,
  admitNodes: (nodes: readonly Ip[]) => admitNodes(hostFiles(), nodes),
});

export type Machine = ReturnType<typeof openMachine>;

export const collectFacts = (machine: Machine, release: string): Promise<NodeFacts> =>
  nodeFacts({
    ports: machine,
    release,
    listening: machine.network.listening,
    machine: () => collectLocalFacts({ names: machine.names }),
  });
