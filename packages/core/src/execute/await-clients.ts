import { type Answers, statusOfAll } from '../model/cluster-status.ts';
import type { HeldUpdate } from '../model/held-update.ts';
import type { Ip } from '../model/ip.ts';
import type { NodeStatus, RepositoryVersion } from '../model/node-status.ts';
import { sessionAndSerial } from '../model/notification.ts';
import { onVolume } from '../paths.ts';
import { timeoutsMs } from '../policy.ts';
import { readableToAll, type VolumeFiles } from '../ports/files.ts';
import type { Agents, Clock, Ports } from '../ports/ports.ts';
import { until } from './until.ts';

interface ClientPorts {
  readonly files: VolumeFiles;
  readonly agents: Pick<Agents, 'status'>;
  readonly clock: Clock;
}

type Progress = (what: string) => void;

/** A change passes two tasks. Each has one name while it waits, and another one while it runs. */
const maxRounds = 6;

/**
 * Waits until Krill has published what it has accepted so far. A Krill that gets changes all the time
 * never rests, so later ones are not waited for.
 * @returns the version of its files on the volume
 * @throws UserError (exit 5) if Krill makes no progress
 */
export async function awaitPublished(
  { files, krillData, clock }: Pick<Ports, 'files' | 'krillData' | 'clock'>,
  progress: Progress,
): Promise<RepositoryVersion> {
  let awaited: readonly string[] = [];
  let rounds = 0;
  let version: RepositoryVersion | undefined;
  const isPublished = async (): Promise<boolean> => {
    const present = new Set(await krillData.publishingTasks(clock.now()));
    awaited = awaited.filter((name) => present.has(name));
    if (awaited.length === 0 && rounds < maxRounds) {
      awaited = [...present];
      rounds += Number(awaited.length > 0);
    }
    if (awaited.length > 0) progress('waiting until Krill has published its changes …');
    const text = awaited.length > 0 ? null : await files.read(notification);
    version = text === null ? undefined : sessionAndSerial(text);
    return version !== undefined;
  };
  await until(isPublished, {
    clock,
    timeoutMs: timeoutsMs.published,
    what: 'Krill to publish its changes',
    hint: 'see "krillmanager status" and "krillmanager logs krill"',
    progress: () => `${rounds} ${awaited.length}`,
    // The volume may be slow while Krill publishes much.
    failing: progress,
  });
  return version as RepositoryVersion;
}

const notification = `${onVolume.krillData}/repo/rrdp/notification.xml`;

interface Awaiting {
  readonly nodes: readonly Ip[];
  readonly hint: string;
  readonly progress: Progress;
  /** Sees the answers of each look. If it throws, the wait ends. */
  readonly onPoll?: (answers: Answers) => Promise<void> | void;
}

/**
 * Waits until clients get this version or a later one over RRDP and rsync. Nodes that do not answer,
 * or cannot read the volume, follow when they are back.
 * @throws UserError (exit 5) if that takes too long
 */
export async function awaitServed(
  version: RepositoryVersion,
  { files, agents, clock }: ClientPorts,
  { nodes, hint, progress, onPoll }: Awaiting,
): Promise<void> {
  let hurried: string | null = null;
  const isServed = async (): Promise<boolean> => {
    const answers = await statusOfAll(nodes, agents);
    await onPoll?.(answers);
    const behind = [...answers].filter(([, status]) => isBehind(status, version)).map(([ip]) => ip);
    if (answers.size > 0 && behind.length === 0) return true;
    progress(`waiting until all nodes serve serial ${version.serial} over RRDP and rsync …`);
    hurried ??= await hurryRsync(version, files);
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
    if (hurried !== null) await files.remove(hurried).catch(() => undefined);
  }
}

/** An agent of an earlier release does not report its rsync tree. */
function isBehind({ session, serial, rsync, copies }: NodeStatus, wanted: RepositoryVersion) {
  const has = (served: Pick<NodeStatus, 'session' | 'serial'> | null): boolean =>
    served?.session === wanted.session && (served.serial ?? 0) >= wanted.serial;
  return copies !== undefined && !(has({ session, serial }) && (rsync === undefined || has(rsync)));
}

/**
 * krillsync switches rsync twice a minute, unless this file names a version.
 * @returns its path; null if the volume does not take it now
 */
async function hurryRsync({ session, serial }: RepositoryVersion, files: VolumeFiles) {
  const path = `${onVolume.barrier}/awaited~${session}~${serial}`;
  try {
    const others = (await files.list(onVolume.barrier)).filter((name) => /^awaited~/.test(name));
    for (const name of others) await files.remove(`${onVolume.barrier}/${name}`);
    await files.write(path, '', readableToAll);
    return path;
  } catch {
    return null;
  }
}

/** Ends the hold of this update on all nodes. Their krillsync reads the file once a second. */
export const acceptUpdate = (files: Pick<VolumeFiles, 'write'>, held: HeldUpdate): Promise<void> =>
  files.write(onVolume.accepted, JSON.stringify(held), readableToAll);
