import { existsSync, mkdirSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import type { Machine } from '@krillmanager/agent/machine/machine';
import { collectFacts, openMachine } from '@krillmanager/agent/machine/machine';
import { auditAdapters } from '@krillmanager/audit/here/adapters';
import { backupAdapters } from '@krillmanager/backup/adapters';
import { backupJob } from '@krillmanager/backup/jobs';
import { removalPorts, removedBackups } from '@krillmanager/backup/removal/removed-backups';
import type { Role } from '@krillmanager/core';
import {
  agentPort,
  type DesiredServing,
  type Ip,
  type KrillLocks,
  messageOf,
  minuteMs,
  type NewEvent,
  onVolume,
  openDirectory,
  paths,
  rootOnly,
} from '@krillmanager/core';
import {
  addressTowards,
  brickState,
  copyDurably,
  explainUnit,
  inspectPaths,
  installedRelease,
  leaveEvent,
  localStore,
  lockFile,
  readSecretFile,
  readSmallFile,
  requireRoot,
  resolveName,
  runCommand,
  serviceAddresses,
  tcpReaches,
  thisHolder,
  timeInName,
  viewWithoutLinks,
  withoutLinks,
  withWorkDirectory,
} from '@krillmanager/host';
import { krillApi, throughNginx } from '@krillmanager/krill-api';
import { findOtherParties, openKrillData } from '@krillmanager/krill-data';
import { askControl } from '@krillmanager/peers/ask-control';
import { isForeign, losesLargePackets } from '@krillmanager/peers/diagnose-agent';
import { hasGoodBrick, type StepEvent } from '@krillmanager/plan';
import { readManifests } from '@krillmanager/restore/count-reissued';
import { dryRunHere, tryKrillHere } from '@krillmanager/restore/dry-run-here';
import { rejoinParents } from '@krillmanager/restore/rejoin-parents';
import { sharedFiles } from '@krillmanager/storage/restore/shared-files';
import { clusterBricks } from '@krillmanager/storage/routes/brick-routes';
import { survivorPorts } from '@krillmanager/storage/survivors/running-bricks';
import { holdKrill } from '@krillmanager/supervisor/locks/hold-krill';
import { askForTrial } from '@krillmanager/trial/trial-route';
import { askForKrillImage } from '@krillmanager/trial/try-image';
import { tryServing } from '@krillmanager/trial/try-serving';
import { pino } from 'pino';
import { readRunbooks } from '../explain/read-runbooks.ts';
import { dryRunKrillsync } from '../init/dry-run-krillsync.ts';
import { getPublicCertificate } from '../init/public-certificate.ts';
import { withReleaseDirectory } from '../upgrade/change-release.ts';
import { openRelease } from '../upgrade/open-release.ts';
import { knowsCommand, runInstalled, schemaOf, tryKrillOf } from '../upgrade/run-installed.ts';
import { onInterrupt } from './on-interrupt.ts';

/** Standard output or standard error. Only a terminal has columns. */
export type Stream = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/** A write stalls for seconds when a brick dies or heals. The agent tries again, but a command would fail. */
const volumeTimeoutMs = 30_000;

/**
 * All that a command knows of its server and does to it. Opening it changes nothing.
 * Tests give a command a server of the simulated cluster instead (simulation/src).
 */
export const openCommandMachine = (role?: Role): CommandMachine => ({
  ...openParts(openMachine(role, { timeoutMs: volumeTimeoutMs })),
  inRole: openCommandMachine,
});

function openParts(machine: Machine) {
  const bricks = clusterBricks(machine);
  const currentData = async (): Promise<string> => {
    const { settings } = await localStore(machine.local).load();
    const isGood = settings !== null && (await hasGoodBrick(settings, machine));
    return join(await viewWithoutLinks(isGood ? paths.brick : paths.volume), onVolume.krillData);
  };
  return {
    ...machine,
    facts: (release: string) => collectFacts(machine, release),
    brickState: () => brickState(paths.brick),
    inspectPaths,
    explainUnit,

    stdout: process.stdout as Stream,
    stderr: process.stderr as Stream,
    environment: process.env as Readonly<Record<string, string | undefined>>,
    isRoot: process.getuid?.() === 0,
    requireRoot,
    onInterrupt,
    openLog,
    login,
    askControl: (node: Ip | null, path: string) => askControl(machine, node, path),
    recordEvent: async (event: NewEvent): Promise<void> => {
      // Without an installed release, no agent would take it.
      if (!existsSync(paths.release)) return;
      await machine.local.directory(paths.run, openDirectory).catch(() => undefined);
      await leaveEvent(machine.local, event);
      // The question makes the agent save it now, and not within a minute.
      askControl(machine, null, `/events?sinceMs=${event.atMs}`).catch(() => undefined);
    },
    /** Allows one changing command at a time on this server. */
    localLock: (command: string) => lockFile(`${paths.run}/init.lock`, thisHolder(command)),

    /** Reads a file that the operator has written. */
    readFile: readSmallFile,
    /** The same for a file that only root may read. */
    readSecretFile,
    withWorkDirectory: <T>(use: (work: string) => Promise<T>) =>
      withWorkDirectory(paths.state, use),
    withReleaseDirectory,

    network: {
      /** `hostname -f`. */
      hostName: async () =>
        (await runCommand(['hostname', '-f'], { timeoutMs: 10_000 })).stdout.trim(),
      resolve: resolveName,
      addressTowards,
      serviceAddresses,
      reaches: (ip: Ip, port: number) => tcpReaches(ip, port),
      /** The shortest time of some connections to its agent, in ms; null if it takes none. */
      roundTrip: async (ip: Ip): Promise<number | null> => {
        const times: number[] = [];
        while (times.length < 5) {
          const beganMs = performance.now();
          if (!(await tcpReaches(ip, agentPort))) return null;
          times.push(performance.now() - beganMs);
          // A near server needs no second question.
          if (Math.min(...times) < 2) break;
        }
        return Math.min(...times);
      },
      losesLargePackets: (ip: Ip) => losesLargePackets(ip),
      /** Whether the agent there belongs to another cluster. */
      isForeign: (ip: Ip) => isForeign(ip),
    },

    /** Krill's API and data directory, and the RRDP directory that this node serves. */
    roaSources: () => ({
      api: krillApi(throughNginx(machine.files, 5 * minuteMs, new Agent({ keepAlive: true }))),
      data: async () => join(await viewWithoutLinks(paths.volume), onVolume.krillData),
      copy: currentData,
      served: async () => join(await viewWithoutLinks(paths.publish), 'rrdp'),
    }),
    bricks,
    survivors: survivorPorts(machine),
    /** Krill's data directory where it is quickest to read. */
    currentData,
    ...auditAdapters(machine.containers),
    ...backupAdapters(machine),
    backups: removedBackups(removalPorts(machine, machine.keys.fetchFrom)),
    backUp: (directory: string) => machine.jobs.run(backupJob, { directory }),
    krillData: openKrillData(paths.volume, machine.files, {
      shared: sharedFiles({ ...machine, bricks }),
      readable: currentData,
    }),
    otherParties: async (address: string) => findOtherParties(await currentData(), address),
    manifests: () =>
      withoutLinks(paths.volume, (view) => readManifests(join(view, onVolume.krillData))),
    dryRunData: dryRunHere({ ...machine, currentData }),
    tryKrillOffline: tryKrillHere(machine),
    rejoinParents: (cas: readonly string[], logLine: (line: string) => void) =>
      rejoinParents(cas, krillApi(throughNginx(machine.files, 5 * minuteMs)), logLine),
    holdKrill: async (timeoutMs: number): Promise<KrillLocks> => {
      const { check, release } = await holdKrill(timeoutMs);
      return { requireHeld: () => check().throwIfAborted(), release };
    },

    dryRunKrillsync,
    orderAcme: (logLine: (line: string) => void) =>
      getPublicCertificate(machine, { log: logLine }).then(() => null, messageOf),
    tryServing: (service: 'nginx' | 'rsyncd', desired: DesiredServing) =>
      tryServing(service, desired, machine),
    tryKrillImage: (node: Ip) => askForKrillImage(machine, node),
    tryKrill: (node: Ip, self: Ip) => askForTrial(machine, node, self),

    /** The release that is installed here, or the one in a directory. */
    release: installedRelease,
    readRunbooks,
    openRelease,
    schemaOf,
    tryKrillOf,
    installed: { knowsCommand, run: runInstalled },
    copyToVolume: (file: string, path: string) =>
      copyDurably(file, join(paths.volume, path), rootOnly),
  };
}

export interface CommandMachine extends ReturnType<typeof openParts> {
  /** This server in a role that `init` is about to give it. */
  readonly inRole: (role: Role) => CommandMachine;
}

/** Who has logged in, also after `sudo` or `su`. */
async function login(): Promise<string> {
  const askKernel = () =>
    runCommand(['logname'], { timeoutMs: 2000 }).then(
      ({ stdout }) => stdout.trim(),
      () => '',
    );
  return process.env['SUDO_USER'] || (await askKernel()) || 'root';
}

/** One file for each plan, e.g. init-20261121-153012.jsonl. Plans and events contain no secrets. */
function openLog() {
  mkdirSync(paths.logs, { recursive: true, mode: 0o750 });
  const file = `${paths.logs}/init-${timeInName(new Date())}.jsonl`;
  const log = pino({ base: null }, pino.destination({ dest: file, sync: true, mode: 0o640 }));
  const write = (event: StepEvent): void => log[event.event === 'failed' ? 'error' : 'info'](event);
  return { file, write };
}
