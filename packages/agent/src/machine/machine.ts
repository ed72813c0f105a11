import { createHmac, randomBytes } from 'node:crypto';
import { isSea } from 'node:sea';
import type { Role } from '@krillmanager/core';
import {
  type HoldReview,
  hourMs,
  minuteMs,
  type NodeFacts,
  onVolume,
  paths,
  rootOnly,
  Secret,
} from '@krillmanager/core';
import {
  containerLogs,
  containerMemory,
  dockerContainers,
  dockerSwarm,
} from '@krillmanager/docker';
import {
  allListeningPorts,
  collectLocalFacts,
  hasIpv6,
  hostFiles,
  hostNames,
  ownAddresses,
  runCommand,
  systemClock,
  systemdUnits,
  thisHolder,
} from '@krillmanager/host';
import { ownBrick } from '@krillmanager/storage/brick/own-brick';
import { glusterd } from '@krillmanager/storage/glusterd/glusterd-options';
import { storageTls } from '@krillmanager/storage/glusterd/storage-tls';
import { glusterPool } from '@krillmanager/storage/pool/gluster-pool';
import { type VolumeFilesOptions } from '@krillmanager/storage/volume/volume-files';
import { volumeLock } from '@krillmanager/storage/volume/volume-lock';
import type { ObtainOptions } from '@krillmanager/tls/acme/public-certificate';
import { isAcmeDue, obtainCertificate } from '@krillmanager/tls/acme/public-certificate';
import {
  nodeCertificates,
  opensslCertificates,
} from '@krillmanager/tls/certificates/openssl-certificates';
import { nodeFacts } from './node-facts.ts';
import { becomeMirror, openStore, presentRole } from './store.ts';

const volume: VolumeFilesOptions = { root: paths.volume, child: ourselves('volume-child') };
const dockerSocket = { socketPath: '/run/docker.sock' } as const;

/** For a large registry on a slow volume. */
const backupMs = hourMs;
/** Long enough to upload the backlog after an outage of the remote. */
const uploadMs = 12 * hourMs;

type VolumeTimeout = Pick<VolumeFilesOptions, 'deadlineMs'>;

/** Adapters connect when they are first used. Opening the machine changes nothing. */
export const openMachine = (role: Role = presentRole(), timeout: VolumeTimeout = {}) => {
  const adapters = openAdapters(role, timeout);
  const { selfSigned } = adapters.nodeCertificates;
  const tls = storageTls({ ...adapters, selfSigned });
  return {
    ...adapters,
    storageTls: tls,
    becomeMirror: () => becomeMirror(tls),
    isAcmeDue: () => isAcmeDue(adapters),
    obtainCertificate: (options: ObtainOptions) => obtainCertificate(adapters, options),
  };
};

const openAdapters = (role: Role, timeout: VolumeTimeout) => ({
  swarm: dockerSwarm(dockerSocket),
  containers: dockerContainers(dockerSocket),
  readLog: containerLogs(dockerSocket),
  memoryOf: containerMemory(dockerSocket),
  pool: glusterPool(),
  glusterd: glusterd(hostFiles(), systemdUnits()),
  ...openStore(role, { ...volume, ...timeout }),
  brick: ownBrick(),
  /** Allows one `init` at a time in the cluster. @param command names the holder to others */
  volumeLock: (command: string) => volumeLock(volume, onVolume.lock, thisHolder(command)),
  acmeLock: (command: string) => volumeLock(volume, onVolume.acmeLock, thisHolder(command)),
  local: hostFiles(),
  names: hostNames(),
  units: systemdUnits(),
  certificates: opensslCertificates(),
  nodeCertificates: nodeCertificates(),
  clock: systemClock,
  /** Runs `krillmanager backup`, which chooses the name of the archive in this directory. */
  backUp: async (directory: string): Promise<'made' | 'busy'> => {
    await hostFiles().directory(directory, { ...rootOnly, mode: 0o700 });
    const argv = ourselves('backup', '--yes', '--local', directory);
    const { exitCode } = await runCommand(argv, { deadlineMs: backupMs, accept: [4] });
    return exitCode === 0 ? 'made' : 'busy';
  },
  /** In a process of its own, so that the agent stays small. Returns what went wrong, or null. */
  uploadLogs: async (): Promise<string | null> => {
    const argv = ['nice', ...ourselves('upload-logs')] as const;
    const ended = await runCommand(argv, { deadlineMs: uploadMs, accept: [1] });
    return ended.exitCode === 0 ? null : ended.stdout.trim() || ended.stderr.trim();
  },
  compareCopies: () =>
    runCommand(['nice', ...ourselves('compare-copies')], { deadlineMs: hourMs, accept: [1, 4] }),
  audit: () =>
    runCommand(['nice', ...ourselves('regular-audit')], { deadlineMs: hourMs, accept: [1] }),
  reviewHold: async (asksParents: boolean): Promise<HoldReview> => {
    const argv = ourselves('review-hold', ...(asksParents ? ['--ask-parents'] : []));
    return JSON.parse((await runCommand(argv, { deadlineMs: 5 * minuteMs })).stdout);
  },
  addresses: ownAddresses,
  hasIpv6,
  randomToken: () => new Secret(randomBytes(32).toString('hex')),
  seal: (secret: Secret, text: string) =>
    createHmac('sha256', secret.reveal()).update(text).digest('hex'),
});

/** All adapters to the real machine. */
export type Machine = ReturnType<typeof openMachine>;

/** The command that runs this program again, as one executable or from its sources. */
export function ourselves(...argv: readonly string[]): readonly [string, ...string[]] {
  const script = process.argv[1];
  return isSea() || script === undefined
    ? [process.execPath, ...argv]
    : [process.execPath, script, ...argv];
}

export const collectFacts = (machine: Machine, release: string): Promise<NodeFacts> =>
  nodeFacts({
    ports: machine,
    release,
    listening: allListeningPorts,
    machine: () => collectLocalFacts({ names: machine.names }),
  });
