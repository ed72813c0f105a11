import {
  allRoles,
  loadRecord,
  minuteMs,
  type NodeStatus,
  paths,
  rootOnly,
} from '@krillmanager/core';
import { reportedNames } from '@krillmanager/health/peer-table';
import { hasSettings, type Task, type Writes } from '@krillmanager/tasks';
import {
  type History,
  type HistoryEvent,
  historySchema,
  recordObservation,
} from '../../status/history.ts';
import type { AgentState } from '../state.ts';
import type { TaskPorts } from '../task-ports.ts';

const file = `${paths.local}/history.json`;

/** @throws Error if the file is damaged. The history then begins anew */
export async function loadHistory({
  local,
  state,
}: TaskPorts & Writes<AgentState, 'history'>): Promise<void> {
  state.history = await loadRecord(local, file, historySchema);
}

export function addToHistory(
  status: NodeStatus,
  {
    actions,
    link,
    clock,
    state,
  }: Pick<TaskPorts, 'actions' | 'clock' | 'state'> &
    Writes<AgentState, 'history'> & { readonly link: Pick<TaskPorts['link'], 'seen'> },
): void {
  state.history = recordObservation(state.history, {
    status,
    heartbeats: link.seen(),
    hostnames: reportedNames(state.peerTable, 'hostname'),
    nowMs: clock.now(),
    addEvent: actions.add,
  });
}

/** Keeps this node's history for the status page. A restart of the agent loses a minute at most. */
export function keepHistory({ local, status, state }: TaskPorts): Task {
  let savedHistory = state.history;
  return {
    name: 'history',
    roles: allRoles,
    everyMs: minuteMs,
    run: async (view) => {
      // Computing the status updates the history. Do it here, in case no client asks for the status.
      await status();
      const currentHistory = state.history;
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

/** A change in a problem's text alone, such as a counter, causes no write. */
const isWorthSaving = (before: History | null, after: History | null): boolean =>
  before?.serials.at(-1)?.[0] !== after?.serials.at(-1)?.[0] ||
  JSON.stringify(before?.hostnames) !== JSON.stringify(after?.hostnames) ||
  JSON.stringify(before?.events.map(timesOf)) !== JSON.stringify(after?.events.map(timesOf));

const timesOf = ({ fromMs, toMs }: HistoryEvent) => [fromMs, toMs];
