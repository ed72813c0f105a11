import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { orWhenMissing, writeDurably } from '@krillmanager/host';
import { readRunningTasks } from './exchanges.ts';
import { layout } from './layout.ts';
import { findManifests, type Revision, raiseTo, setNextUpdate } from './manifests.ts';
import { withStoreLock } from './store-lock.ts';
import { listCommands, UnknownData } from './stored-json.ts';
import { readPending, reschedule, type Task } from './tasks.ts';

// Krill has no API to set a manifest's number, or to reissue one CA. But it rereads a CA's objects file at each use,
// and a periodic task renews the manifests that expire soon. So this edits their numbers and expiry in that file.

const fileOf = (ca: string): string => join(layout.caObjects, `${ca}.json`);

async function readManifests(data: string, file: string) {
  const bytes = await orWhenMissing(null, readFile(join(data, file)));
  if (bytes === null) return null;
  const manifests = findManifests(bytes);
  if (manifests.revisions.length === 0 && bytes.includes('"current_set"'))
    throw new UnknownData(file, 'it has no manifest');
  return manifests;
}

/** @returns whether the file has a manifest */
async function changeManifests(
  data: string,
  file: string,
  change: (revisions: readonly Revision[]) => void,
  signal: AbortSignal,
): Promise<boolean> {
  const manifests = await readManifests(data, file);
  if (manifests === null || manifests.revisions.length === 0) return false;
  change(manifests.revisions);
  await writeDurably(join(data, file), manifests.content(), { mode: 0o600, signal });
  return true;
}

/**
 * Makes a CA's manifests due for renewal while Krill runs: just due, so that the audit does not report them as late.
 * @param least the next manifests get higher numbers than this
 * @param renewalMs Krill renews a manifest this long before it expires
 */
export async function outdateManifests(
  data: string,
  ca: string,
  { least, renewalMs }: { readonly least: number; readonly renewalMs: number },
  signal: AbortSignal,
): Promise<void> {
  const outdate = (revisions: readonly Revision[]): void => {
    raiseTo(revisions, least);
    setNextUpdate(
      revisions.filter((each) => !isDue(each, renewalMs)),
      Date.now() + renewalMs,
    );
  };
  await withStoreLock(data, layout.caObjects, signal, () =>
    changeManifests(data, fileOf(ca), outdate, signal),
  );
}

/** Whether Krill has yet to renew a manifest that was made due. */
export const isOutdated = async (data: string, ca: string, renewalMs: number): Promise<boolean> =>
  ((await readManifests(data, fileOf(ca)))?.revisions ?? []).some((each) => isDue(each, renewalMs));

const isDue = ({ next_update }: Revision, renewalMs: number): boolean =>
  Date.parse(next_update) <= Date.now() + renewalMs;

/** Raises the manifest number of a test bed's trust anchor. Call it before Krill starts and loads it into memory. */
export async function raiseAnchor(data: string, least: number, signal: AbortSignal): Promise<void> {
  const raise = (file: string) => changeManifests(data, file, (all) => raiseTo(all, least), signal);
  const commands = await orWhenMissing([], listCommands(data, layout.anchorSigner));
  for (const { file } of commands.toReversed()) if (await raise(file)) break;
  await raise(join(layout.anchorSigner, 'snapshot.json'));
}

/**
 * Lets a running Krill do these regular tasks now, and waits until it has.
 * @throws the reason of `signal`
 */
export async function runTasksNow(data: string, kinds: readonly string[], signal: AbortSignal) {
  const isWanted = ({ kind }: Task): boolean => kinds.includes(kind);
  const dueMs = Date.now();
  /** Calls `poll` with the wanted pending tasks until it returns true, but never while a wanted task is running. */
  const until = async (poll: (pending: readonly Task[]) => Promise<boolean>): Promise<void> => {
    const attempt = async (): Promise<boolean> => {
      const running = await readRunningTasks(data);
      return !running.some(isWanted) && poll((await readPending(data)).filter(isWanted));
    };
    while (!(await withStoreLock(data, layout.tasks, signal, attempt)))
      await pause(500, undefined, { signal });
  };
  // A running task may have passed a CA already, so it does not count. A starting Krill has no tasks yet.
  await until(async (pending) => {
    for (const task of pending) await reschedule(data, task, dueMs);
    return pending.length > 0;
  });
  await until(async (pending) => pending.every((task) => task.dueMs !== dueMs));
}
