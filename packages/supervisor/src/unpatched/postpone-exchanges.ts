/*
 * An unpatched Krill runs one task at a time, the one that has been due longest. Nothing ends its wait
 * for a silent server, and a shorter timeout would break a slow one. But the other tasks for that
 * server can be postponed a little, again and again. Then all other tasks run after one timeout, not
 * after one for each CA. No task is dropped, and they keep their order.
 */
import { postponeTasks, readExchange, readPending } from '@krillmanager/krill-data';
import { type Actor, actionsOf } from '../actions.ts';
import {
  type ExchangingKrill,
  findRemote,
  type Remote,
  waitFinder,
} from '../exchanges/find-waits.ts';

/** Postponed tasks stay between these times ahead, so that the follow-up tasks of a publication run before them. */
const minLeadMs = 15_000;
const maxLeadMs = 45_000;

/** A host may be both a parent and a repository, and only one of its services may be silent. */
const serverOf = ({ parent, host }: Remote): string =>
  `the ${parent === undefined ? 'repository' : 'parent'} at ${host}`;

/** @returns a function to call every few seconds */
export function exchangePostponer(krill: ExchangingKrill & Actor, signal: AbortSignal) {
  const { data } = krill.paths;
  const findWaits = waitFinder(krill);
  /** The server that each kind of task contacts. Cached during the current wait. */
  const servers = new Map<string, string | null>();
  let loggedTask = '';

  return async (): Promise<void> => {
    const [wait] = await findWaits();
    if (wait === undefined) return servers.clear();
    const nowMs = Date.now();
    const tasks = (await readPending(data)).filter(({ dueMs }) => dueMs < nowMs + maxLeadMs);
    for (const task of tasks.filter(({ kind }) => !servers.has(kind))) {
      const exchange = await readExchange(data, 'pendingTasks', task);
      const remote = exchange && (await findRemote(krill, exchange));
      servers.set(task.kind, remote && serverOf(remote));
    }
    const { silent = [], others = [] } = Object.groupBy(tasks, ({ kind }) =>
      servers.get(kind) === serverOf(wait) ? 'silent' : 'others',
    );
    const isInTheWay = silent.some(({ dueMs }) => dueMs < nowMs + minLeadMs);
    if (!isInTheWay || others.every(({ dueMs }) => dueMs > nowMs)) return;
    await postponeTasks(data, silent, Date.now() + maxLeadMs, signal);
    if (loggedTask !== wait.task)
      actionsOf(krill).record(
        'task-postpone',
        `Krill waits for ${serverOf(wait)}: its other tasks go before further requests to it`,
      );
    loggedTask = wait.task;
  };
}
