import { type Fault, fault, type RepositoryVersion, sessionAndSerial } from '@krillmanager/core';
import { ifAnswered, type KrillApi } from '@krillmanager/krill-api';
import { publishedCa, readNotification, readPendingPublishing } from '@krillmanager/krill-data';
import type { KrillPaths } from '../paths.ts';

/**
 * Krill first records a version in its data, and then writes its files. If it dies in between, or
 * cannot write for a moment, the old files stay until the next change.
 */
export interface Publication {
  readonly recorded: RepositoryVersion;
  /** When it was recorded, by the clock of the node that ran Krill then. */
  readonly recordedMs: number;
  /** The version of the files on the volume, which krillsync reads. */
  readonly written: RepositoryVersion;
}

/** Krill has written no files yet. */
export const nothingWritten: RepositoryVersion = { session: 'none', serial: 0 };

/** Null if Krill does not answer, or has no repository. */
export async function readPublication(
  api: KrillApi,
  { data }: Pick<KrillPaths, 'data'>,
): Promise<Publication | null> {
  const stats = await ifAnswered(api.repositoryStats());
  // The volume hangs more often than Krill. So the file is read only if Krill answers.
  if (stats === null) return null;
  // The notification is read from the volume, not from Krill: with restored data, Krill may use a
  // directory that no service uses. A version that is written in between is newer than the recorded
  // one, which is no fault.
  const notification = await readNotification(data);
  const { session, serial, last_update: recordedAt } = stats;
  return {
    recorded: { session, serial },
    recordedMs: Date.parse(recordedAt),
    written: notification === null ? nothingWritten : sessionAndSerial(notification),
  };
}

/** Files with a higher serial are from before a restore. Publishing would not help. */
export const isUnwritten = ({ recorded, written }: Publication): boolean =>
  recorded.session !== written.session || recorded.serial > written.serial;

/** A task that is due further ahead is a retry: Krill waits 5 minutes or an hour after a failure. */
const soonMs = 2000;

/**
 * Changes that Krill accepted and has not published yet, by the task that must publish them: failed
 * tasks, and the next task. If a task is still there at a later check, it is stuck.
 * @param delayMs how long Krill may collect changes for one serial
 * @param blocker why no task can begin, if that is known
 */
export async function waitingChanges(
  { data }: Pick<KrillPaths, 'data'>,
  delayMs: number,
  blocker: Fault | undefined,
): Promise<ReadonlyMap<string, Fault>> {
  const tasks = (await readPendingPublishing(data)).map((task) => ({
    ...task,
    ca: publishedCa(task),
  }));
  const now = Date.now();
  const [nextTask] = tasks
    .filter(({ dueMs }) => dueMs <= now)
    .toSorted((a, b) => a.dueMs - b.dueMs);
  const failedTasks = tasks.filter(
    ({ dueMs, ca }) => dueMs > now + soonMs + (ca === undefined ? delayMs : 0),
  );
  return new Map([
    ...(nextTask === undefined
      ? []
      : [[nextTask.name, blocker ?? unpublishedFault(nextTask.ca)] as const]),
    ...failedTasks.map(({ ca }) => [`failed ${ca}`, unpublishedFault(ca)] as const),
  ]);
}

export const notPublishing = (what: string): Fault =>
  fault('krill-not-publishing', what, 'see "krillmanager logs krill"');

const unpublishedFault = (ca: string | undefined): Fault =>
  notPublishing(
    `Krill has accepted changes${ca === undefined ? '' : ` of its CA ${ca}`} and does not publish them`,
  );
