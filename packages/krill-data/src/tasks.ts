import { readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { hourMs, minuteMs, onVolume, type VolumeFiles } from '@krillmanager/core';
import { orWhenMissing } from '@krillmanager/host';
import { layout } from './layout.ts';

export interface Task {
  readonly name: string;
  /** Milliseconds since the epoch. */
  readonly dueMs: number;
  readonly kind: string;
}

/** The name of a task's file contains its due time and its kind. Other names are no tasks. */
export const parseTasks = (names: readonly string[]): readonly Task[] =>
  names.flatMap((name) => {
    const [, due, kind] = /^(\d+)-(.+)$/.exec(name) ?? [];
    return kind === undefined ? [] : [{ name, dueMs: Number(due), kind }];
  });

/** The CA whose objects this task sends to its repository. */
export const publishedCa = ({ kind }: Task): string | undefined =>
  /^sync_repo_(.+)$/.exec(kind)?.[1];

/** A CA sends a change to the repository. If Krill is busy, a second task makes the serial. */
const isPublishing = (task: Task): boolean =>
  publishedCa(task) !== undefined || task.kind === 'update_rrdp_if_needed';

/** The tasks that publish and have not begun, also those that have failed and are due later. */
export const readPendingPublishing = async (data: string): Promise<readonly Task[]> =>
  (await readPending(data).catch(() => [])).filter(isPublishing);

/** When Krill began to fetch the dump of BGP; undefined if it is not at it. */
export const readDumpFetch = async (data: string): Promise<number | undefined> =>
  parseTasks(await readdir(join(data, layout.runningTasks)).catch(() => [])).find(
    ({ kind }) => kind === 'refresh_bgp_announcements_info',
  )?.dueMs;

/** These tasks issue the manifests that are due: those of all CAs, and of a test bed's trust anchor. */
export const issuingTasks = { cas: 'all_cas_republish_if_needed', anchor: 'renew_testbed_ta' };

export const isIssuing = ({ kind }: Task): boolean => Object.values(issuingTasks).includes(kind);

/** A task that is due later has failed. Krill repeats it after 5 minutes or an hour. */
const soonMs = 120_000;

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
    .filter((task) => isPublishing(task) && task.dueMs < nowMs + soonMs)
    .map(({ name }) => name);
}

/** Krill schedules these tasks again and again, each this long ahead. */
const periodMs: Readonly<Record<string, number>> = {
  all_cas_republish_if_needed: 5 * minuteMs,
  all_cas_renew_objects_if_needed: hourMs,
};

export const readPending = async (data: string): Promise<readonly Task[]> =>
  parseTasks(await orWhenMissing([], readdir(join(data, layout.pendingTasks))));

/** Gives a pending task another time. */
export const reschedule = (data: string, { name, kind }: Task, dueMs: number): Promise<void> =>
  rename(
    join(data, layout.pendingTasks, name),
    join(data, layout.pendingTasks, `${dueMs}-${kind}`),
  );

/** What the clock showed when Krill last did a regular task. */
export const readSchedulersTime = async (data: string): Promise<number> =>
  (await readPending(data)).reduce(
    (latest, { kind, dueMs }) => Math.max(latest, dueMs - (periodMs[kind] ?? dueMs)),
    0,
  );

/**
 * Brings the tasks forward that a wrong clock has scheduled. They keep their distances, so that many
 * CAs do not ask their parents at once. If Krill replaces a task at the same moment, it does it twice, or
 * at worst restarts.
 */
export async function advanceTasks(data: string, byMs: number, nowMs: number): Promise<void> {
  const waiting = (await readPending(data)).filter(({ dueMs }) => dueMs > nowMs + minuteMs);
  // The regular ones go last. After a crash, they show that this is not done.
  const rank = ({ kind }: Task): number => Number(kind in periodMs);
  for (const task of waiting.toSorted((a, b) => rank(a) - rank(b))) {
    const dueMs = isPublishing(task) ? nowMs : Math.max(nowMs, task.dueMs - byMs);
    await orWhenMissing(undefined, reschedule(data, task, dueMs));
  }
}
