/**
 * The supervisor is the main process of Krill's container. It checks the shared volume, acquires
 * the two locks on it, checks that Krill may start, repairs what a crash has left, and runs Krill.
 *
 * `paths` has the paths that it uses. A `StartRefusal` is a reason not to start Krill, which is
 * reported to the operator and rechecked for a while before the container exits.
 *
 * Invariant: Krill runs, and its data is changed, only while this process holds the locks.
 */

import { rm, stat } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { type ClusterSettings, krillNumber, localScratch, messageOf } from '@krillmanager/core';
import {
  abortAfter,
  orWhenMissing,
  ownAddresses,
  unlessAborted,
  writeDurably,
} from '@krillmanager/host';
import { krillApi, overSocket } from '@krillmanager/krill-api';
import { adoptRepository, prepareData } from '@krillmanager/krill-data';
import { keepLocks, majorityReader } from '@krillmanager/krill-locks/lock-keeper';
import { releaseTimeoutMs } from '@krillmanager/krill-locks/timing';
import { stringify } from 'smol-toml';
import { actionsOf } from './actions.ts';
import { checkStartPermission } from './guard.ts';
import { readSecrets, readSettings, readToken, readUsers } from './guard-settings.ts';
import {
  assertDataNotStale,
  assertOwnVolume,
  hasFreeSpace,
  isDiskFull,
  isOnFuse,
} from './guard-volume.ts';
import { beginInitialisation } from './initialise.ts';
import { endOutdatedLogins } from './krill/end-logins.ts';
import { krillCapabilities } from './krill/krill-capabilities.ts';
import { krillAddresses, krillKeys, secondsBetweenSerials } from './krill/krill-configuration.ts';
import { failedWriteCode } from './krill/krill-process.ts';
import { runKrill } from './krill/run-krill.ts';
import { acquireLocks } from './locks/acquire-locks.ts';
import { awaitShutOutKrill } from './locks/await-shut-out.ts';
import { krillPathsBelow } from './paths.ts';
import { maxStallMs, pollIntervalMs, preparationMs, refusalEveryMs } from './policy.ts';
import { StartRefusal } from './refusal.ts';
import { refuse } from './refuse.ts';
import { awaitWitnesses } from './reissue/await-witnesses.ts';
import { awaitClock } from './reissue/clock.ts';
import { recordColdStart } from './reissue/reissue-record.ts';
import type { StartPlan, Supervision } from './supervision.ts';
import { MountsDetached, watchMounts } from './unpatched/watch-mounts.ts';
import { unreadableFile } from './unreadable-file.ts';

/** The container's exit code if the volume was the cause. */
export const volumeErrorExitCode = 75;

/** @returns the container's exit code. Swarm starts a new container after any code. */
export async function supervise(supervision: Supervision): Promise<number> {
  const { log, signal } = supervision;
  try {
    await awaitClock(supervision);
    // On a full disk dockerd can neither end a container nor make one, and Swarm does not recover
    // from that. So after a failed write, Krill starts again in this container.
    for (;;) {
      await awaitFreeSpace(supervision);
      const code = await superviseUnderLocks(supervision).catch((error: unknown) => {
        if (isDiskFull(error)) return failedWriteCode;
        throw error;
      });
      if (code !== failedWriteCode) return code;
      await pause(refusalEveryMs, undefined, { signal });
    }
  } catch (error) {
    if (signal.aborted) return 0;
    if (error instanceof StartRefusal)
      return await refuse(supervision, error, () => recheckStartConditions(supervision));
    const unreadable = unreadableFile(error);
    if (unreadable !== null)
      return await refuse(supervision, unreadable.refusal, unreadable.checkAgain);
    // An aborted pause has the reason only as its cause.
    log(messageOf(error instanceof Error && error.name === 'AbortError' ? error.cause : error));
    return volumeErrorExitCode;
  } finally {
    if (signal.aborted)
      log(signal.reason instanceof MountsDetached ? signal.reason.message : 'stopped on request');
  }
}

/** Reports a full volume, and waits as long as it lasts. */
async function awaitFreeSpace(supervision: Supervision): Promise<void> {
  const { paths, signal } = supervision;
  const assertFreeSpace = async (): Promise<void> => {
    await unlessAborted(withVolumeTimeout(signal), assertOwnVolume(supervision));
    if (!(await unlessAborted(withVolumeTimeout(signal), hasFreeSpace(paths)))) throw volumeIsFull;
  };
  for (;;) {
    const failure = await assertFreeSpace().catch((error: unknown) => error);
    if (failure === undefined) return;
    if (failure !== volumeIsFull) throw failure;
    await refuse(supervision, volumeIsFull, assertFreeSpace);
    signal.throwIfAborted();
  }
}

const volumeIsFull = new StartRefusal('volume-full', 'the volume is full', {
  todo: 'free disk space on its bricks: Krill then starts by itself',
});

/** Each step ends at a stop, or when a lock is lost. Some steps have a deadline, too. */
async function superviseUnderLocks(supervision: Supervision): Promise<number> {
  const { paths, log, signal } = supervision;
  const keeper = keepLocks(await acquireLocks(supervision), supervision.majoritySeen);
  try {
    const whileLocked = AbortSignal.any([signal, keeper.lost]);
    await awaitShutOutKrill(supervision, whileLocked);
    const revertRisk = await awaitWitnesses(supervision, whileLocked);
    const prepareSignal = withVolumeTimeout(whileLocked);
    const preparation = prepare(supervision, revertRisk, prepareSignal);
    const startPlan = await unlessAborted(prepareSignal, preparation);
    // With thousands of CAs, this takes longer than the deadline for an answer of the volume.
    const timeout = abortAfter(
      maxStallMs,
      `Krill's data was not read within ${maxStallMs / 1000} s`,
    );
    const repairSignal = AbortSignal.any([whileLocked, timeout]);
    const repair = repairData(supervision, startPlan, repairSignal);
    const repairResult = await unlessAborted(repairSignal, repair);
    // Writing a large record may take longer than the deadline for an answer of the volume, too.
    const adoption = adoptRepository(paths.data, whileLocked, `${paths.data}/repo`);
    const formerPath = await unlessAborted(whileLocked, adoption);
    if (formerPath !== null) log(`Krill's data was moved: its repository was in ${formerPath}`);
    return await runKrill(supervision, keeper, { ...startPlan, ...repairResult });
  } finally {
    // The child processes that hold the locks die with this one. If one dies during a request, it
    // can block the GlusterFS client, so wait for them. The wait is limited, as the volume may
    // hang.
    const timeout = abortAfter(releaseTimeoutMs, 'the volume hangs');
    await unlessAborted(timeout, keeper.release()).catch(() => undefined);
  }
}

function repairData(
  { paths, log }: Supervision,
  { settings, permission }: Pick<StartPlan, 'settings' | 'permission'>,
  signal: AbortSignal,
) {
  const { mode, settings: keys = {} } = settings.krill;
  const publishes = permission === 'run' && mode !== 'third-party';
  const suspends = Object.keys(keys).some((key) => key.startsWith('suspend_child_after_inactive'));
  const onRepair = (what: string): void =>
    actionsOf({ paths, log }).record(
      'krill-repair',
      `repaired what an interrupted Krill has left: ${what}`,
    );
  return prepareData(paths.data, { publishes, suspends, onRepair }, signal);
}

/** Repeats the start checks that need no locks. @throws StartRefusal if one still fails */
async function recheckStartConditions(supervision: Supervision): Promise<void> {
  const { paths, signal } = supervision;
  const runChecks = async () => {
    await assertOwnVolume(supervision);
    await checkStartPermission(paths);
    await readSecrets(paths, await readSettings(paths));
    await readToken(paths);
    await readUsers(paths);
  };
  await unlessAborted(withVolumeTimeout(signal), runChecks());
}

const withVolumeTimeout = (signal: AbortSignal): AbortSignal =>
  AbortSignal.any([
    signal,
    abortAfter(preparationMs, `the volume did not answer within ${preparationMs / 1000} s`),
  ]);

/** Every check comes before `beginInitialisation`, which uses up the one-time permit to initialise. */
async function prepare(supervision: Supervision, revertRisk: string | null, signal: AbortSignal) {
  const { paths } = supervision;
  await assertDataNotStale(paths);
  const permission = await checkStartPermission(paths);
  const settings = await readSettings(paths);
  const defaultSeconds = await secondsBetweenSerials(paths, settings.krill, permission);
  const seconds = krillNumber(settings, 'rrdp_delta_interval_min_seconds', defaultSeconds);
  const hasFormerSettings = (await orWhenMissing(null, stat(paths.former))) !== null;
  await writeKrillConfiguration(supervision, settings, seconds, signal);
  if (permission !== 'run') await beginInitialisation(paths, settings, signal);
  else if (revertRisk !== null) await recordColdStart(paths, revertRisk, signal);
  await rm(paths.refusal, { force: true });
  return { settings, permission, delayMs: seconds * 1000, hasFormerSettings };
}

async function writeKrillConfiguration(
  { paths, log }: Supervision,
  settings: ClusterSettings,
  secondsBetweenSerials: number,
  signal: AbortSignal,
): Promise<void> {
  const [adminToken, secrets] = [await readToken(paths), await readSecrets(paths, settings)];
  const users = await readUsers(paths);
  const keys = krillKeys(settings, { paths, adminToken, secrets, users, secondsBetweenSerials });
  if (await endOutdatedLogins(paths.data, keys, signal))
    log('users have to log in again, because one may have been removed or changed');
  const text = stringify({ ...keys, ip: krillAddresses(settings, ownAddresses()) });
  await writeDurably(paths.configuration, text, { mode: 0o600, signal });
}

/** The main function of Krill's container: `krill-supervisor CLUSTER-ID`. */
export async function runKrillSupervisor(argv: readonly string[]): Promise<number> {
  const paths = krillPathsBelow('/');
  const [clusterId = ''] = argv;
  const stop = new AbortController();
  // The listeners stay. While a child runs, execa kills a process that has none left.
  for (const name of ['SIGTERM', 'SIGINT'] as const) process.on(name, () => stop.abort());
  // Krill inherits these variables, and this process takes Krill's locks by them.
  if (krillCapabilities().keepsScratchLocal) Object.assign(process.env, localScratch);
  else void watchMounts(stop);
  // krillsync runs as another user, and must be able to read the files that Krill publishes.
  process.umask(0o022);
  const code = await supervise({
    paths,
    clusterId,
    log: (line) => process.stderr.write(`supervisor: ${line}\n`),
    signal: stop.signal,
    isVolume: isOnFuse,
    api: krillApi(overSocket(paths.socket)),
    majoritySeen: majorityReader(paths.majority),
    pollIntervalMs,
  });
  stop.abort();
  // A normal exit waits for all threads, and one of them may wait for the volume for ever.
  if (code === volumeErrorExitCode) process.kill(process.pid, 'SIGKILL');
  return code;
}
