import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Writable } from 'node:stream';
import { makeBackup } from '@krillmanager/backup/archive/make-backup';
import type { CommandMachine } from '@krillmanager/cli';
import type { Role } from '@krillmanager/core';
import {
  configurationJsonSchema,
  dataPatches,
  type Ip,
  paths,
  type Release,
  rootOnly,
  until,
  usageError,
} from '@krillmanager/core';
import { leaveEvent } from '@krillmanager/host';
import { checkManifests } from '@krillmanager/krill-data';
import { prepareForNodes } from '@krillmanager/machine/enrolment/answer-enrolment';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { across, type Crossing } from './crossing.ts';
import type { FakeWorld } from './fake-world.ts';
import { backupSourceOf, krillDataOn } from './krill-data-on-disk.ts';
import { joinSecret } from './simulated-node.ts';
import { refuse, simulatedAdapters } from './simulated-tasks.ts';

/** What happens to a command. */
export interface Conditions {
  /** Sees every call of a port, and may let the command die there. */
  readonly crossing?: Crossing;
  /** The operator presses Ctrl-C after this many steps. */
  readonly interruptedAfter?: number;
  /** The master's `init` gets no --join-secret-file. */
  readonly lacksJoinSecret?: true;
  /** Replaces parts of the machine, e.g. by a daemon that is down. */
  readonly replace?: (machine: CommandMachine) => Partial<CommandMachine>;
}

/** Every server has it. */
export const joinSecretFile = '/root/join-secret';

/** Short ones, because agents hash them at each look. They have the line that NGINX answers with. */
const templates = join(import.meta.dirname, 'fixtures');

/** A server of the simulated cluster, as a command sees it. Call `close` when the command has ended. */
export function simulatedMachine(
  world: FakeWorld,
  ip: Ip,
  { crossing = (_call, through) => through(), interruptedAfter = Number.NaN, replace }: Conditions,
  runInstalled: (argv: readonly string[]) => Promise<number>,
) {
  const node = world.at(ip);
  const { local, glusterd } = node;
  const ports = across(
    { ...world.portsAt(ip), containers: node.machine.containers, local, glusterd },
    crossing,
  );
  const [stdout, stderr] = [new Recorder(), new Recorder()];
  const ends: (() => unknown)[] = [];
  const newDirectory = async (): Promise<string> => {
    const directory = temporaryDirectory();
    ends.push(() => rm(directory, { recursive: true, force: true }));
    return directory;
  };
  const lock = (name: string, command: string) =>
    world.lock(name, ip, command, (release) => ends.push(release));
  const inRole = (role: Role): CommandMachine => {
    const own = { ...machine, ...across(node.storeOf(role), crossing) };
    return { ...own, ...replace?.(own) };
  };
  const adapters = simulatedAdapters(node);
  let steps = 0;
  let interrupt = (): void => undefined;
  const machine: CommandMachine = {
    ...notSimulated,
    ...adapters,
    ...ports,
    addresses: () => node.addresses,
    hasIpv6: () => true,
    role: node.role,
    inRole,
    becomeMirror: () => crossing('becomeMirror', () => node.becomeMirror()),
    prepareForNodes: (self, nodes) =>
      crossing('prepareForNodes', () => prepareForNodes(self, nodes, node)),
    admitNodes: node.admitNodes,
    dryRunKrillsync: async () => ({}),
    facts: () => node.facts(),
    storageTls: ports.storageTls as CommandMachine['storageTls'],
    brick: node.brick,
    brickSeed: node.brickSeed,
    served: node.serving.files,

    stdout,
    stderr,
    environment: {},
    isRoot: true,
    requireRoot: () => undefined,
    onInterrupt: (listener) => {
      interrupt = listener;
      if (steps >= interruptedAfter) listener();
      return () => undefined;
    },
    openLog: () => ({
      file: `${paths.logs}/init.jsonl`,
      write: ({ event }) => {
        steps += Number(event === 'done');
        if (steps >= interruptedAfter) interrupt();
      },
    }),
    login: async () => 'alice',
    askControl: (other, path) => world.at(other ?? ip).askControl(path),
    recordEvent: (event) => leaveEvent(local, event),
    localLock: (command) => lock(ip, command),
    volumeLock: (command) => lock('volume', command),
    acmeLock: (command) => lock('acme', command),

    readFile: async (path) => {
      const file = local.files.get(path);
      if (file === undefined) throw Object.assign(new Error(`no ${path}`), { code: 'ENOENT' });
      return file.bytes;
    },
    fileChangedAtMs: async (path) => local.writtenAtMs.get(path) ?? 0,
    readSecretFile: async (_what, path) => {
      const text = path === joinSecretFile ? joinSecret.reveal() : await local.read(path);
      if (text === null) throw usageError(`no ${path}`, 'write it', { code: 'ENOENT' });
      return text;
    },
    withWorkDirectory: async (use) => use(await newDirectory()),
    withReleaseDirectory: async (use) => use(await newDirectory()),

    network: {
      ...adapters.network,
      resolve: async () => [ip],
      reaches: async (other) => world.at(other as Ip).machine.host.up,
    },

    krillData: krillDataOn(() => node.mount.tree, ports.files),
    holdKrill: async (timeoutMs) => {
      const hasEnded = async () => world.krillAt() === undefined;
      await until(hasEnded, { clock: ports.clock, timeoutMs, what: "Krill's locks" });
      const held = await lock('krill', 'restore').tryLock();
      if (!held.held) throw new Error("another command has Krill's locks");
      return { requireHeld: () => undefined, release: held.release };
    },
    backupSource: async () => backupSourceOf(node.mount.tree, await newDirectory()),
    localBackupSource: async () => backupSourceOf(node.ownBrick.tree, await newDirectory()),
    backUp: async (directory) => {
      if (world.locks.has('backup')) return 'busy';
      await ports.local.write(`${directory}/backup.tgz`, 'a backup', rootOnly);
      return 'made';
    },

    makeBackup,
    backups: {
      listOn: async () => ({ automatic: [], others: [] }),
      takeFrom: async () => undefined,
    },
    bricks: {
      list: async (other) => world.at(other).ownBrick.list(),
      refused: async () => [],
      link: refuse,
      unlink: refuse,
      findDamaged: async () => [],
      replaceFile: async ({ node: other, path }) =>
        void world.at(other).ownBrick.corruptFiles.delete(path),
    },
    auditCas: async () => ({
      cas: [...world.krill.audited],
      keys: [],
      missingKeys: [],
      validatorMs: 0,
    }),
    reviewHeld: async () => world.krill.removal?.review ?? refuse(),
    probeSelf: async () => ({ problem: null }),
    isAcmeDue: async () => false,
    orderAcme: async () => 'the simulated cluster has no ACME server',
    rejoinParents: async () => undefined,
    otherParties: async () => ({ withParents: [], children: [], publishers: [] }),
    manifests: async () => new Map(),
    checkData: async () => ({ missingKeys: [], hsmKeys: [] }),
    dryRunData: async ({ data }) => {
      await checkManifests(data);
      return {
        formerAddress: null,
        warnings: [],
        gone: [],
        others: { withParents: [], children: [], publishers: [] },
      };
    },
    tryServing: async () => null,
    tryKrillImage: (spare) => world.at(spare).tryImage('krill'),
    tryKrill: async () => null,
    tryKrillOffline: async () => null,

    // An archive of a release has the name of the release.
    release: async (directory = paths.release) =>
      installed(world.releases.get(basename(directory)) ?? node.installation.present),
    openRelease: async (file) => {
      const release = world.releases.get(basename(file));
      if (release === undefined) throw new Error(`there is no file ${file}`);
      return { file, sha256: `sha-${release.release}`, release: installed(release) };
    },
    schemaOf: async (directory) =>
      world.releases.get(basename(directory))?.schema ?? configurationJsonSchema(),
    tryKrillOf: async (directory) => world.releases.get(basename(directory))?.failsTrial ?? null,
    installed: { run: runInstalled },
    copyToVolume: (file, path) => ports.files.write(path, file, rootOnly),
  };
  const close = async (): Promise<void> => {
    for (const end of ends) await end();
  };
  return { machine: inRole(node.role), stdout, stderr, close };
}

const installed = (release: Release) => ({
  ...release,
  krillPatches: dataPatches,
  krillBuild: release.krillVersion,
  packages: {},
  replacedPins: {},
  refreshed: '2999-01-01',
  directory: join(paths.releases, release.release),
  templates,
  imageArchive: async () => '/images.tar',
});

const notSimulated = {
  readLog: refuse,
  readRunbooks: refuse,
  jobs: { run: refuse },
  roaSources: refuse,
  currentData: refuse,
  findBackupsOn: async () => [],
  nodeCertificates: new Proxy({} as CommandMachine['nodeCertificates'], { get: () => refuse }),
};

class Recorder extends Writable {
  text = '';

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.text += chunk.toString();
    done();
  }
}
