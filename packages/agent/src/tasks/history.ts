import {
  allRoles,
  loadRecord,
  minuteMs,
  type NodeStatus,
  paths,
  rootOnly,
} from '@krillmanager/core';
import { reportedNames } from '@krillmanager/health/peer-table';
import { hasSettings, type Task } from '@krillmanager/tasks';
import {
  type History,
  type HistoryEvent,
  historySchema,
  recordObservation,
} from '../status/history.ts';
import type { TaskPorts } from './task-ports.ts';

const file = `${paths.local}/history.json`;

/** @throws Error if the file is damaged. The history then begins anew */
export async function loadHistory({
  local,
  setHistory,
}: Pick<TaskPorts, 'local' | 'setHistory'>): Promise<void> {
  setHistory(await loadRecord(local, file, historySchema));
}

export function addToHistory(
  status: NodeStatus,
  {
    actions,
    link,
    clock,
    setHistory,
    history,
    peerTable,
  }: Pick<TaskPorts, 'actions' | 'clock' | 'setHistory' | 'history' | 'peerTable'> & {
    readonly link: Pick<TaskPorts['link'], 'seen'>;
  },
): void {
  setHistory(
    recordObservation(history(), {
      status,
      heartbeats: link.seen(),
      hostnames: reportedNames(peerTable, 'hostname'),
      nowMs: clock.now(),
      addEvent: actions.add,
    }),
  );
}

/** Keeps this node's history for the status page. A restart of the agent loses a minute at most. */
export function keepHistory({
  local,
  status,
  history,
}: Pick<TaskPorts, 'local' | 'status' | 'history'>): Task {
  let savedHistory = history();
  return {
    name: 'history',
    roles: allRoles,
    everyMs: minuteMs,
    timeoutMs: 5 * minuteMs,
    run: async (view) => {
      // Each status adds to the history, and nobody else may ask for one.
      await status();
      const currentHistory = history();
      // A member whose address is missing has no history either, and keeps its file.
      if (currentHistory === null && hasSettings(view)) return;
      if (!isWorthSaving(savedHistory, currentHistory)) return;
      // The node has left its cluster. The last run may have saved after the files were deleted.
      if (currentHistory === null) await local.remove(file);
      else await local.write(file, JSON.stringify(currentHistory), rootOnly);
      savedHistory = currentHistory;
    },
  };
}

/** The disk is not written for a problem whose numbers change. */
const isWorthSaving = (before: History | null, after: History | null): boolean =>
  before?.serials.at(-1)?.[0] !== after?.serials.at(-1)?.[0] ||
  JSON.stringify(before?.hostnames) !== JSON.stringify(after?.hostnames) ||
  JSON.stringify(before?.events.map(timesOf)) !== JSON.stringify(after?.events.map(timesOf));

const timesOf = ({ fromMs, toMs }: HistoryEvent) => [fromMs, toMs];
