import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { count, hourMs } from '@krillmanager/core';
import { writeDurably } from '@krillmanager/host';
import { layout } from '../layout.ts';
import { parseTasks } from '../tasks.ts';
import type { OnRepair } from './tidy-data.ts';

/** Tasks of Krill 0.16 that read the files of each CA. Krill publishes nothing meanwhile. */
const allCasTask = /^(?:all_cas_\w+|update_stored_snapshots)$/;
const postponedMs = 60_000;

/**
 * The Krill of 1.0.0 removes the directory of running tasks whenever it is empty. After a power cut, the
 * bricks could have different directories of that name. This entry keeps the directory, and Krill ignores it.
 */
const placeholder = 'keep';

/**
 * Krill stores its tasks on the volume, and moves the running one to another directory. If Krill
 * dies, the next Krill believes that this task still runs, and its changes stay unpublished until
 * the next change. So the task is moved back. Tasks that can wait are postponed, so that a starting
 * Krill publishes first. Call it only with the locks held, before Krill starts.
 * @returns whether a CA may have objects that no task will publish
 */
export async function takeUpTasks(
  data: string,
  now = Date.now(),
  onRepair?: OnRepair,
): Promise<boolean> {
  const running = join(data, layout.runningTasks);
  const pending = join(data, layout.pendingTasks);
  for (const each of [join(running, placeholder), pending]) await mkdir(each, { recursive: true });
  const interruptedTasks = (await readdir(running)).filter((task) => task !== placeholder);
  for (const task of interruptedTasks) await rename(join(running, task), join(pending, task));
  const lostCount = await dropEmpty(pending);
  if (interruptedTasks.length + lostCount > 0)
    onRepair?.(count(interruptedTasks.length + lostCount, 'unfinished task'));
  for (const { name, kind, dueMs } of parseTasks(await readdir(pending))) {
    // Never beyond the full hour. Otherwise a Krill that restarts often would renew no manifest,
    // and expired manifests would wait after a long outage.
    const laterMs = Math.min(now + postponedMs, Math.ceil(dueMs / hourMs) * hourMs);
    if (!allCasTask.test(kind) || laterMs <= Math.max(dueMs, now)) continue;
    await rename(join(pending, name), join(pending, `${laterMs}-${kind}`));
  }
  // That task first issues all manifests, and only then queues their publication. A crash may have come in between.
  return (
    lostCount > 0 || interruptedTasks.some((task) => task.endsWith('-all_cas_republish_if_needed'))
  );
}

/**
 * Deletes empty task files, which an earlier release may have left. One would block all other tasks. Krill creates
 * its periodic tasks again at each start.
 * @returns the number of deleted files
 */
async function dropEmpty(pending: string): Promise<number> {
  const files = (await readdir(pending)).map((task) => join(pending, task));
  const found = await Promise.all(files.map((file) => stat(file).catch(() => null)));
  const empty = files.filter((_, at) => found[at]?.isFile() && found[at].size === 0);
  for (const file of empty) await rm(file);
  return empty.length;
}

/**
 * Krill first stores what a publisher sends, and then the task that makes a serial of it. It may have
 * died in between. Call it only with the locks held, before a Krill with a repository starts.
 */
export async function askForSerial(data: string, signal: AbortSignal): Promise<void> {
  const pending = join(data, layout.pendingTasks);
  const kind = '-update_rrdp_if_needed';
  const existingTask = (await readdir(pending)).find((task) => task.endsWith(kind));
  const file = join(pending, Date.now() + kind);
  if (existingTask !== undefined) {
    // After a failure, Krill has put it off for an hour.
    if (Number.parseInt(existingTask, 10) > Date.now())
      await rename(join(pending, existingTask), file);
    return;
  }
  const task = JSON.stringify({ type: 'rrdp_update_if_needed' });
  await writeDurably(file, task, { mode: 0o600, signal });
}
