import {
  allRoles,
  minuteMs,
  type NodeStatus,
  paths,
  recallRecord,
  rootOnly,
} from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { type History, type HistoryEvent, historySchema, record } from '../status/history.ts';
import type { TaskPorts } from './task-ports.ts';

const file = `${paths.local}/history.json`;

/** @throws Error if the file is damaged. The history then begins anew */
export async function recallHistory({
  local,
  shared,
}: Pick<TaskPorts, 'local' | 'shared'>): Promise<void> {
  shared.history = await recallRecord(local, file, historySchema);
}

export function addToHistory(
  status: NodeStatus,
  { link, clock, shared }: Pick<TaskPorts, 'link' | 'clock' | 'shared'>,
): void {
  shared.history = record(shared.history, {
    status,
    heartbeats: link.seen(),
    hostnames: shared.hostnames,
    nowMs: clock.now(),
  });
}

/** Keeps this node's history for the status page. A restart of the agent loses a minute at most. */
export function keepHistory({
  local,
  status,
  shared,
}: Pick<TaskPorts, 'local' | 'status' | 'shared'>): Task {
  let saved = shared.history;
  return {
    name: 'history',
    roles: allRoles,
    everyMs: minuteMs,
    timeoutMs: 5 * minuteMs,
    run: async () => {
      // Each status adds to the history, and nobody else may ask for one.
      await status();
      const { history } = shared;
      if (history === null || !hasNews(saved, history)) return;
      await local.write(file, JSON.stringify(history), rootOnly);
      saved = history;
    },
  };
}

/** The disk is not written for a problem whose numbers change. */
const hasNews = (before: History | null, now: History): boolean =>
  before?.serials.at(-1)?.[0] !== now.serials.at(-1)?.[0] ||
  JSON.stringify(before?.hostnames) !== JSON.stringify(now.hostnames) ||
  JSON.stringify(before?.events.map(timesOf)) !== JSON.stringify(now.events.map(timesOf));

const timesOf = ({ fromMs, toMs }: HistoryEvent) => [fromMs, toMs];
