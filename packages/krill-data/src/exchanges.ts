import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { orWhenMissing, readText } from '@krillmanager/host';
import { layout } from './layout.ts';
import { withStoreLock } from './store-lock.ts';
import { parseTasks, reschedule, type Task } from './tasks.ts';

/** A task in which a CA calls its parent or its repository. */
export interface Exchange {
  readonly ca: string;
  /** Neither is set for the repository. To revoke an unexpected key, Krill names only the class. */
  readonly parent?: string;
  readonly resourceClass?: string;
  /** The task calls a former repository: one that the CA is leaving or has left. */
  readonly isFormer: boolean;
}

const exchangeTypes = ['sync_repo', 'sync_parent', 'resource_class_removed', 'unexpected_key'];

/** The `dueMs` of a running task is the time when it began. */
export const readRunningTasks = async (data: string): Promise<readonly Task[]> =>
  parseTasks(await orWhenMissing([], readdir(join(data, layout.runningTasks))));

/** Reads the task's file, because its name is ambiguous. Null for another kind of task, or if Krill has moved it. */
export async function readExchange(
  data: string,
  directory: 'pendingTasks' | 'runningTasks',
  { name, kind }: Task,
): Promise<Exchange | null> {
  const text = await orWhenMissing('', readText(join(data, layout[directory], name)));
  const { type, ca_handle: ca, parent, rcn: resourceClass } = JSON.parse(text || '{}');
  const isFormer = kind.startsWith('old_repos_');
  return exchangeTypes.includes(type) ? { ca, parent, resourceClass, isFormer } : null;
}

/** Gives pending tasks a later time while Krill runs. They keep their order. */
export function postponeTasks(
  data: string,
  tasks: readonly Task[],
  untilMs: number,
  signal: AbortSignal,
): Promise<void> {
  return withStoreLock(data, layout.tasks, signal, async () => {
    for (const [index, task] of tasks.toSorted((a, b) => a.dueMs - b.dueMs).entries()) {
      signal.throwIfAborted();
      await orWhenMissing(undefined, reschedule(data, task, untilMs + index));
    }
  });
}
