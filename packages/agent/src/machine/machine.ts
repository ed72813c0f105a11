import { createHmac, randomBytes } from 'node:crypto';
import type { Agents, Ip, PeerQueries, Role } from '@krillmanager/core';
import { type NodeFacts, onVolume, paths, Secret } from '@krillmanager/core';
import { containerLogs, dockerContainers, dockerSwarm } from '@krillmanager/docker';
import {
  admitNodes,
  allListeningPorts,
  collectLocalFacts,
  containerUsage,
  hasIpv6,
  hostFiles,
  hostNames,
  ownAddresses,
  servedBelow,
  systemClock,
  systemdUnits,
  thisHolder,
} from '@krillmanager/host';
import { agentsClient } from '@krillmanager/peers/agents-client';
import { ownBrick } from '@krillmanager/storage/brick/own-brick';
import { glusterd } from '@krillmanager/storage/glusterd/glusterd-options';
import { storageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { keyPorts } from '@krillmanager/storage/keys/key-ports';
import { glusterPool } from '@krillmanager/storage/pool/gluster-pool';
import { brickSeed } from '@krillmanager/storage/seed/brick-seed';
import { ownVolume } from '@krillmanager/storage/volume/volume-child';
import type { VolumeFilesOptions } from '@krillmanager/storage/volume/volume-files';
import { volumeLock } from '@krillmanager/storage/volume/volume-lock';
import { childJobs } from '@krillmanager/tasks';
import type { ObtainOptions } from '@krillmanager/tls/acme/public-certificate';
import { isAcmeDue, obtainCertificate } from '@krillmanager/tls/acme/public-certificate';
import {
  nodeCertificates,
  opensslCertificates,
} from '@krillmanager/tls/certificates/openssl-certificates';
import { prepareForNodes } from './enrolment.ts';
import { nodeFacts } from './node-facts.ts';
import { becomeMirror, currentRole, openStore } from './store.ts';

const dockerSocket = { socketPath: '/run/docker.sock' } as const;

type VolumeTimeout = Pick<VolumeFilesOptions, 'timeoutMs'>;

/** Adapters connect when they are first used. Opening the machine changes nothing. */
export const openMachine = (role: Role = currentRole(), timeout: VolumeTimeout = {}) => {
  const adapters = openAdapters(role, timeout);
  const { selfSigned } = adapters.nodeCertificates;
  const tls = storageTls({ ...adapters, selfSigned });
  const client = agentsClient();
  return {
    ...adapters,
    agents: client as Agents,
    peers: client as PeerQueries,
    storageTls: tls,
    keys: keyPorts(adapters),
    prepareForNodes: (self: Ip, nodes: readonly Ip[]) => prepareForNodes(self, nodes, adapters),
    becomeMirror: () => becomeMirror(tls),
    isAcmeDue: () => isAcmeDue(adapters),
    obtainCertificate: (options: ObtainOptions) => obtainCertificate(adapters, options),
  };
};

const openAdapters = (role: Role, timeout: VolumeTimeout) => ({
  swarm: dockerSwarm(dockerSocket),
  containers: dockerContainers(dockerSocket),
  readLog: containerLogs(dockerSocket),
  memoryOf: async (id: string) => (await containerUsage([id])).get(id)?.memory ?? null,
  pool: glusterPool(),
  glusterd: glusterd(hostFiles(), systemdUnits()),
  ...openStore(role, { ...ownVolume, ...timeout }),
  brick: ownBrick(),
  brickSeed: brickSeed(),
  /** Allows one `init` at a time in the cluster. @param command names the holder to others */
  volumeLock: (command: string) => volumeLock(ownVolume, onVolume.lock, thisHolder(command)),
  acmeLock: (command: string) => volumeLock(ownVolume, onVolume.acmeLock, thisHolder(command)),
  local: hostFiles(),
  names: hostNames(),
  admitNodes: (nodes: readonly Ip[]) => admitNodes(hostFiles(), nodes),
  units: systemdUnits(),
  certificates: opensslCertificates(),
  nodeCertificates: nodeCertificates(),
  clock: systemClock,
  served: servedBelow(paths.publish),
  jobs: childJobs(),
  addresses: ownAddresses,
  hasIpv6,
  randomToken: () => new Secret(randomBytes(32).toString('hex')),
  seal: (secret: Secret, text: string) =>
    createHmac('sha256', secret.reveal()).update(text).digest('hex'),
});

/** All adapters to the real machine. */
export type Machine = ReturnType<typeof openMachine>;

export const collectFacts = (machine: Machine, release: string): Promise<NodeFacts> =>
  nodeFacts({
    ports: machine,
    release,
    listening: allListeningPorts,
    machine: () => collectLocalFacts({ names: machine.names }),
  });
