// Reads and reschedules the background tasks of Krill's own scheduler. Each task is a file named DUE-KIND, such as
// "1798761600000-sync_repo_myca". Krill moves it from tasks/pending to tasks/running when it begins.
import { readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { hourMs, minuteMs, onVolume, type VolumeFiles } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from './layout.ts';

export interface Task {
  readonly name: string;
  /** Milliseconds since the epoch. For a running task, it is the time when the task began. */
  readonly dueMs: number;
  readonly kind: string;
}

/** Ignores file names that are not of the form DUE-KIND. */
export const parseTasks = (names: readonly string[]): readonly Task[] =>
  names.flatMap((name) => {
    const [, due, kind] = /^(\d+)-(.+)$/.exec(name) ?? [];
    return kind === undefined ? [] : [{ name, dueMs: Number(due), kind }];
  });

/** The CA whose objects this task sends to its repository. */
export const publishedCa = ({ kind }: Task): string | undefined =>
  /^sync_repo_(.+)$/.exec(kind)?.[1];

/** Publishing has two steps: a CA sends its change to the repository, and a busy Krill makes the serial later. */
const isPublishing = (task: Task): boolean =>
  publishedCa(task) !== undefined || task.kind === 'update_rrdp_if_needed';

/** The tasks that publish and have not begun, also those that have failed and are due later. */
export const readPendingPublishing = async (data: string): Promise<readonly Task[]> =>
  (await readPending(data).catch(() => [])).filter(isPublishing);

/** When Krill began to download the BGP dump; undefined if no download is running. */
export const readDumpFetch = async (data: string): Promise<number | undefined> =>
  parseTasks(await readdir(join(data, layout.runningTasks)).catch(() => [])).find(
    ({ kind }) => kind === 'refresh_bgp_announcements_info',
  )?.dueMs;

/** These tasks issue the manifests that are due: those of all CAs, and of a test bed's trust anchor. */
export const issuingTasks = { cas: 'all_cas_republish_if_needed', anchor: 'renew_testbed_ta' };

export const isIssuing = ({ kind }: Task): boolean => Object.values(issuingTasks).includes(kind);

/** A publishing task that is due further ahead is a retry: Krill waits 5 minutes or an hour after a failure. */
const retryThresholdMs = 120_000;

/** The tasks by which Krill is about to publish. A task gets another name when it begins. */
export async function listPublishingTasks(
  files: Pick<VolumeFiles, 'list'>,
  nowMs: number,
): Promise<readonly string[]> {
  const names: string[] = [];
  // A task moves from pending to running, and queues its successor before it ends. Listing the
  // folders in that order finds one of the two, even if they move meanwhile.
  for (const tasks of [layout.pendingTasks, layout.runningTasks, layout.pendingTasks]) {
    names.push(...(await files.list(`${onVolume.krillData}/${tasks}`)));
  }
  return parseTasks(names)
    .filter((task) => isPublishing(task) && task.dueMs < nowMs + retryThresholdMs)
    .map(({ name }) => name);
}

/** The periodic tasks. At each run, Krill schedules the next run this far ahead. */
const periodMs: Readonly<Record<string, number>> = {
  all_cas_republish_if_needed: 5 * minuteMs,
  all_cas_renew_objects_if_needed: hourMs,
};

export const readPending = async (data: string): Promise<readonly Task[]> =>
  parseTasks(await orWhenMissing([], readdir(join(data, layout.pendingTasks))));

export const reschedule = (data: string, { name, kind }: Task, dueMs: number): Promise<void> =>
  rename(
    join(data, layout.pendingTasks, name),
    join(data, layout.pendingTasks, `${dueMs}-${kind}`),
  );

/** What the clock showed when Krill last ran a periodic task: its due time minus its period. 0 if there is none. */
export const readSchedulersTime = async (data: string): Promise<number> =>
  (await readPending(data)).reduce(
    // A task without a period gives 0, and so does not count.
    (latest, { kind, dueMs }) => Math.max(latest, dueMs - (periodMs[kind] ?? dueMs)),
    0,
  );

/**
 * Repairs the schedule after the clock was set back by `byMs`, which would delay each pending task by that much.
 * Publishing tasks become due now. The others move `byMs` earlier, so that not all CAs ask their parents at once.
 * This takes no lock. If Krill replaces a task at the same moment, the task runs twice, or at worst Krill restarts.
 */
export async function advanceTasks(data: string, byMs: number, nowMs: number): Promise<void> {
  const futureTasks = (await readPending(data)).filter(({ dueMs }) => dueMs > nowMs + minuteMs);
  // Move periodic tasks last: the clock error is detected from them, so an interrupted repair runs again.
  const rank = ({ kind }: Task): number => Number(kind in periodMs);
  for (const task of futureTasks.toSorted((a, b) => rank(a) - rank(b))) {
    const dueMs = isPublishing(task) ? nowMs : Math.max(nowMs, task.dueMs - byMs);
    await orWhenMissing(undefined, reschedule(data, task, dueMs));
  }
}
