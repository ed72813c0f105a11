import { createHash } from 'node:crypto';
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import {
  type Agents,
  type Clock,
  exitCodes,
  isHealthy,
  isUnderWay,
  lackOfUpgradeSpace,
  loadRecord,
  messageOf,
  onVolume,
  parseIp,
  paths,
  type ReleaseChange,
  type ReleaseOrder,
  releaseChangeSchema,
  rootOnly,
  UserError,
  until,
} from '@krillmanager/core';
import { imagesToLoad, loadImages } from '@krillmanager/docker';
import {
  changeFile,
  changeUnit,
  changeUnitFile,
  diskFacts,
  hostFiles,
  installedRelease,
  leaveEvent,
  removeAbandonedWork,
  runCommand,
  runTar,
  withWorkDirectory,
} from '@krillmanager/host';
import { type Machine, openMachine } from '@krillmanager/machine/machine';

/** The main function of krillmanager-release.service, in the release that is to be replaced. */
export async function runReleaseChange(): Promise<number> {
  const local = hostFiles();
  const change = await loadRecord(local, changeFile, releaseChangeSchema);
  if (change !== null && isUnderWay(change)) {
    const machine = openMachine();
    await changeRelease(change, {
      install: (order) => installOrdered(order, machine),
      reinstall: installKept,
      agents: machine.agents,
      clock: machine.clock,
      record: async (now) => {
        await local.write(changeFile, JSON.stringify(now), rootOnly);
        if (now.state !== 'returning') return;
        const text = `rolling back from release ${now.to} to ${now.from}: ${now.problem}`;
        await leaveEvent(local, {
          atMs: Date.now(),
          kind: 'action',
          code: 'release-rollback',
          text,
        });
      },
    });
  }
  // After a power cut, the releases that this unit and `upgrade` had unpacked are still there.
  await removeAbandonedWork(paths.releases);
  await runCommand(['systemctl', 'disable', changeUnit]);
  await local.remove(changeUnitFile);
  await runCommand(['systemctl', 'daemon-reload']);
  return exitCodes.ok;
}

interface ChangePorts {
  /** Installs the wanted release. The agent goes on with it. */
  readonly install: (order: ReleaseOrder) => Promise<void>;
  /** Installs a release that this server still has. */
  readonly reinstall: (release: string) => Promise<void>;
  readonly agents: Pick<Agents, 'status'>;
  readonly clock: Clock;
  readonly record: (change: ReleaseChange) => Promise<void>;
}

/** Installs a release, and rolls back if the node is unhealthy with it. "returning" is the state of that rollback. */
export async function changeRelease(change: ReleaseChange, ports: ChangePorts): Promise<void> {
  let { problem } = change;
  if (change.state === 'trying') {
    problem = await tryRelease(change, ports).then(() => undefined, messageOf);
    if (problem === undefined) return ports.record({ ...change, state: 'done' });
  }
  const failed = { ...change, ...(problem !== undefined && { problem }) };
  // Recorded first. If this server loses its power now, the new release is not tried again.
  await ports.record({ ...failed, state: 'returning' });
  await ports.reinstall(change.from);
  await ports.record({ ...failed, state: 'returned' });
}

async function tryRelease(order: ReleaseOrder, ports: ChangePorts): Promise<void> {
  await ports.install(order);
  await awaitHealthy(order, ports);
}

const healthyTimeoutMs = 180_000;
/** The node must stay healthy this long, because an agent in a crash loop answers for a moment each time. */
const healthyForMs = 10_000;

/**
 * In a rollback (`sha256` is null), the agent only has to answer: broken services may be the reason for it,
 * and they are switched to the release later.
 */
async function awaitHealthy({ to, sha256 }: ReleaseOrder, { agents, clock }: ChangePorts) {
  let okSinceMs: number | null = null;
  let lastProblem = 'its agent does not answer';
  const isSteady = async (): Promise<boolean> => {
    const status = await agents.status(parseIp('127.0.0.1'));
    const isOk = status?.release === to && (sha256 === null || isHealthy(status));
    if (status !== null) lastProblem = status.problems.join('; ') || status.doing;
    okSinceMs = isOk ? (okSinceMs ?? clock.now()) : null;
    return okSinceMs !== null && clock.now() - okSinceMs >= healthyForMs;
  };
  const what = 'the node to be healthy with the new release';
  await until(isSteady, { clock, timeoutMs: healthyTimeoutMs, everyMs: 1000, what }).catch(
    (cause: unknown) => {
      throw new UserError(`${messageOf(cause)}: ${lastProblem}`, { cause });
    },
  );
}

const installMs = 300_000;

/** The directory of a release that is installed here, or was. */
const keptIn = (release: string): string => join(paths.releases, release);

const installKept = (release: string): Promise<void> => runInstall(keptIn(release));

/** Runs the `install` of an unpacked release. @throws UserError with its reason, in one line */
export async function runInstall(directory: string, ...options: readonly string[]): Promise<void> {
  const argv = [join(directory, 'install'), ...options] as const;
  await runCommand(argv, { timeoutMs: installMs }).catch((cause: unknown) => {
    const output = messageOf(cause);
    const reason = /^✗ (.+)$/m.exec(output)?.[1] ?? output.replaceAll(/\s*\n\s*/g, '; ');
    throw new UserError(reason, { cause });
  });
}

/**
 * Gives `use` a directory in which to unpack a release and run its programs. It is beside the installed
 * releases, because other places may be mounted with noexec.
 * @throws UserError if that disk lacks the space
 */
export const withReleaseDirectory = <T>(use: (work: string) => Promise<T>): Promise<T> =>
  // First, because it removes what an interrupted run has left.
  withWorkDirectory(paths.releases, async (work) => {
    const [shortage] = lackOfUpgradeSpace('this server', await diskFacts([paths.releases]));
    if (shortage) throw shortage;
    return use(work);
  });

async function installOrdered({ to, sha256 }: ReleaseOrder, machine: Machine): Promise<void> {
  if (existsSync(join(keptIn(to), 'install'))) return installFrom(keptIn(to), machine);
  if (sha256 === null) throw new UserError(`release ${to} is not on this server any more`);
  await withReleaseDirectory(async (work) => {
    // A copy on this server's disk, because the archive must be checked before it is used.
    const archive = join(work, 'release.tar.gz');
    await copyChecked(join(paths.volume, onVolume.releases, `${sha256}.tar.gz`), archive, sha256);
    await installFrom(await unpackRelease(archive, work), machine);
  });
}

async function installFrom(directory: string, machine: Machine): Promise<void> {
  // The images are loaded first. Otherwise the new agent would have to load them before it answers.
  const release = await installedRelease(directory);
  const missing = await imagesToLoad(Object.values(release.images), machine);
  if (missing.length > 0) await loadImages(await release.imageArchive(), missing, machine);
  await runInstall(directory);
}

/** @throws UserError if the copy is not the ordered archive */
export async function copyChecked(from: string, to: string, sha256: string): Promise<void> {
  const hash = createHash('sha256');
  const hashing = new Transform({
    transform: (chunk, _encoding, done) => {
      hash.update(chunk);
      done(null, chunk);
    },
  });
  await pipeline(createReadStream(from), hashing, createWriteStream(to, { mode: 0o600 }));
  if (hash.digest('hex') === sha256) return;
  throw new UserError(`${from} is not the archive that was ordered`);
}

/** Unpacks a release archive below a directory. @returns the directory of the release */
export async function unpackRelease(archive: string, below: string): Promise<string> {
  const content = join(below, 'content');
  await mkdir(content);
  const options = ['--extract', '--gzip', '--no-same-owner', `--directory=${content}`];
  await runTar([...options, `--file=${archive}`], { timeoutMs: installMs });
  const [top, ...others] = await readdir(content);
  const directory = join(content, top ?? '');
  if (others.length === 0 && existsSync(join(directory, 'release.json'))) return directory;
  throw new UserError(`${archive} has no release of Krill Manager`);
}
