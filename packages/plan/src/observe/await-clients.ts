/**
 * Waits until a change in Krill has reached relying parties. That has two stages:
 * - Published: Krill has written the change to its RRDP files on the shared volume.
 * - Served: krillsync has copied that version (RRDP session and serial) to each node's own disk,
 *   from which NGINX and rsyncd answer.
 */

import {
  type Agents,
  type Answers,
  type Clock,
  exceptShutOut,
  type HeldUpdate,
  type Ip,
  type NodeStatus,
  onVolume,
  type Ports,
  type RepositoryVersion,
  readableToAll,
  sessionAndSerial,
  statusOfAll,
  timeoutsMs,
  until,
  type VolumeFiles,
} from '@krillmanager/core';

interface ClientPorts {
  readonly files: VolumeFiles;
  readonly agents: Pick<Agents, 'status'>;
  readonly clock: Clock;
}

type Progress = (what: string) => void;

/**
 * A change passes through two of Krill's tasks, and each task is renamed when it starts to run. So
 * a change needs four rounds. The rest is margin.
 */
const maxRounds = 6;

/**
 * Waits until Krill has published the changes that it has accepted so far.
 *
 * The task queue of a busy Krill is never empty. So this waits for a limited number of rounds. Each
 * round notes the publishing tasks in the queue, and ends when these are gone.
 * @returns the version of Krill's RRDP files on the volume
 * @throws UserError (`notConverged`) if Krill makes no progress
 */
export async function awaitPublished(
  { files, krillData, clock }: Pick<Ports, 'files' | 'krillData' | 'clock'>,
  progress: Progress,
): Promise<RepositoryVersion> {
  let round: Round = { number: 0, awaitedTasks: [] };
  let version: RepositoryVersion | undefined;
  const isPublished = async (): Promise<boolean> => {
    const queuedTasks = new Set(await krillData.publishingTasks(clock.now()));
    round = advanceRound(round, queuedTasks);
    if (round.awaitedTasks.length > 0) {
      progress('waiting until Krill has published its changes …');
      return false;
    }
    const notificationXml = await files.read(notificationPath);
    version = notificationXml === null ? undefined : sessionAndSerial(notificationXml);
    return version !== undefined;
  };
  await until(isPublished, {
    clock,
    timeoutMs: timeoutsMs.published,
    what: 'Krill to publish its changes',
    hint: 'see "krillmanager status" and "krillmanager logs krill"',
    // This value is not shown. Each change of it restarts the timeout.
    progress: () => `${round.number} ${round.awaitedTasks.length}`,
    // Errors are shown and retried, because the volume may be slow while Krill publishes much.
    failing: progress,
  });
  return version as RepositoryVersion;
}

interface Round {
  readonly number: number;
  readonly awaitedTasks: readonly string[];
}

function advanceRound({ number, awaitedTasks }: Round, queuedTasks: ReadonlySet<string>): Round {
  const stillQueued = awaitedTasks.filter((name) => queuedTasks.has(name));
  const startsNextRound = stillQueued.length === 0 && queuedTasks.size > 0 && number < maxRounds;
  return startsNextRound
    ? { number: number + 1, awaitedTasks: [...queuedTasks] }
    : { number, awaitedTasks: stillQueued };
}

const notificationPath = `${onVolume.krillData}/repo/rrdp/notification.xml`;

interface AwaitServedOptions {
  readonly nodes: readonly Ip[];
  readonly hint: string;
  readonly progress: Progress;
  /** Called with the nodes' statuses after each poll. If it throws, the wait ends. */
  readonly onPoll?: (answers: Answers) => Promise<void> | void;
}

/**
 * Waits until clients get this version or a later one over RRDP and rsync. It does not wait for
 * nodes that do not answer, are shut out or have no volume: they catch up when they are back.
 * @throws UserError (`notConverged`) after the timeout
 */
export async function awaitServed(
  version: RepositoryVersion,
  { files, agents, clock }: ClientPorts,
  { nodes, hint, progress, onPoll }: AwaitServedOptions,
): Promise<void> {
  let requestFile: string | null = null;
  const isServed = async (): Promise<boolean> => {
    const statusByNode = await statusOfAll(nodes, agents);
    await onPoll?.(statusByNode);
    const laggingNodes = [...exceptShutOut(statusByNode)]
      .filter(([, status]) => isBehind(status, version))
      .map(([ip]) => ip);
    if (statusByNode.size > 0 && laggingNodes.length === 0) return true;
    progress(`waiting until all nodes serve serial ${version.serial} over RRDP and rsync …`);
    requestFile ??= await requestRsyncSwitch(version, files);
    return false;
  };
  try {
    await until(isServed, {
      clock,
      timeoutMs: timeoutsMs.published,
      everyMs: 500,
      what: `all nodes to serve serial ${version.serial} over RRDP and rsync`,
      hint,
    });
  } finally {
    if (requestFile !== null) await files.remove(requestFile).catch(() => undefined);
  }
}

function isBehind({ session, serial, rsync, copies }: NodeStatus, wanted: RepositoryVersion) {
  const isUpToDate = (served: Pick<NodeStatus, 'session' | 'serial'> | null): boolean =>
    served?.session === wanted.session && (served.serial ?? 0) >= wanted.serial;
  // A status lists the connected bricks in `copies` only if the node has the volume.
  const hasVolume = copies !== undefined;
  const isRsyncUpToDate = isUpToDate(rsync);
  const servesVersion = isUpToDate({ session, serial }) && isRsyncUpToDate;
  return hasVolume && !servesVersion;
}

/**
 * krillsync normally switches to a new rsync tree only twice a minute. This writes a marker file
 * that asks it to switch to the given version at once.
 * @returns the path of that file, or null if the volume cannot be written now
 */
async function requestRsyncSwitch({ session, serial }: RepositoryVersion, files: VolumeFiles) {
  const path = `${onVolume.barrier}/awaited~${session}~${serial}`;
  try {
    const oldRequests = (await files.list(onVolume.barrier)).filter((name) =>
      /^awaited~/.test(name),
    );
    for (const name of oldRequests) await files.remove(`${onVolume.barrier}/${name}`);
    await files.write(path, '', readableToAll);
    return path;
  } catch {
    return null;
  }
}

/**
 * The nodes hold back an update that removes many objects. This releases such an update, through a
 * file that krillsync reads once a second on each node.
 * With `maxServedSerial`, nodes that serve a later serial of that session keep holding.
 */
export const acceptUpdate = (
  files: Pick<VolumeFiles, 'write'>,
  update: HeldUpdate & { readonly maxServedSerial?: number },
): Promise<void> => files.write(onVolume.accepted, JSON.stringify(update), readableToAll);
