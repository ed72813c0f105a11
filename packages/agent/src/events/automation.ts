/**
 * Keeps this node's event log, and decides whether an automatic action (such as a restart) is permitted. An action may
 * be forbidden by the operator's `krillmanager pause`, or by its budget: a maximum number of runs in a period.
 * Invariant: each decision is made from memory, and is saved in the background. Only one write is under way, because
 * each write to a frozen disk blocks one of Node's four file threads.
 */

import {
  type ActionName,
  type Actions,
  automaticActions,
  budgetFault,
  type Clock,
  describePause,
  type EventQuery,
  field,
  type HostFiles,
  isActionName,
  isFresh,
  isNewerPause,
  isOverBudget,
  isPaused,
  isPauseOn,
  type Metric,
  type NewEvent,
  oneAtATime,
  type Pause,
  parseOrNull,
  paths,
  pauseSchema,
  readableToAll,
  recordOf,
  rootOnly,
  single,
} from '@krillmanager/core';
import { readPause } from '@krillmanager/host';
import { eventLog } from '@krillmanager/logs/events/event-log';

interface AutomationPorts {
  readonly local: HostFiles;
  readonly clock: Pick<Clock, 'now'>;
  readonly isDiskStalled: () => boolean;
  readonly log: (line: string) => void;
}

const stateSchema = recordOf(() => ({
  pause: field.record(pauseSchema).nullable(),
  /** The last runs of each action that has a budget. */
  taken: field.list({ atMs: field.number, code: field.text }),
}));

const peersTimeoutMs = 15_000;
const stateFile = `${paths.local}/actions.json`;

export type Automation = Awaited<ReturnType<typeof openAutomation>>;

/** Damaged files are ignored, because the agent must start. */
export async function openAutomation({
  local,
  clock,
  isDiskStalled,
  log: logLine,
}: AutomationPorts) {
  const log = eventLog(local, clock);
  await log.open().catch(() => undefined);
  let state = parseOrNull(await local.read(stateFile).catch(() => null), stateSchema) ?? {
    pause: null,
    taken: [],
  };
  let savedState = state;
  let currentSave: Promise<void> | null = null;
  let awaitsPeersSinceMs = Number.NEGATIVE_INFINITY;
  let hasUnsavedChanges = false;
  let commandCount = 0;
  const enqueuePauseWrite = oneAtATime();
  const counts = new Map<string, number>();
  const overBudgetActions = new Set<ActionName>();

  const writeChanges = async (): Promise<void> => {
    try {
      do {
        hasUnsavedChanges = false;
        const stateToSave = state;
        if (stateToSave !== savedState)
          await local.write(stateFile, JSON.stringify(stateToSave), rootOnly);
        savedState = stateToSave;
        await log.save();
      } while (hasUnsavedChanges);
    } finally {
      currentSave = null;
    }
  };

  const save = async (): Promise<void> => {
    if (isDiskStalled()) return;
    currentSave ??= writeChanges();
    await currentSave;
  };

  const countAction = (code: ActionName, atMs: number): void => {
    counts.set(code, (counts.get(code) ?? 0) + 1);
    overBudgetActions.delete(code);
    const { budget } = automaticActions[code];
    if (budget === undefined) return;
    const sameActions = [...state.taken.filter((each) => each.code === code), { code, atMs }];
    const otherActions = state.taken.filter((each) => each.code !== code);
    state = { ...state, taken: [...otherActions, ...sameActions.slice(-budget.count)] };
  };

  const add = (event: NewEvent): void => {
    if (event.kind === 'action' && isActionName(event.code)) countAction(event.code, event.atMs);
    if (event.kind === 'command') commandCount += 1;
    log.add(event);
    hasUnsavedChanges = true;
    // The task "events" tries again, and reports a failure.
    save().catch(() => undefined);
  };

  /** Copies the pause to a file for other processes. That file is on a tmpfs, so the write waits for no disk. */
  const sharePause = (): Promise<void> =>
    enqueuePauseWrite(() =>
      local.write(paths.pause, JSON.stringify(state.pause), readableToAll),
    ).catch((error: unknown) =>
      logLine(`Krill's supervisor does not learn of the pause: ${error}`),
    );

  // The copy is newer than the state if the disk refused writes before this agent's start.
  const sharedPause = await readPause(local).catch(() => null);
  if (sharedPause && isNewerPause(sharedPause, state.pause))
    state = { ...state, pause: sharedPause };
  if (state.pause !== null) await sharePause();

  const awaitsPeers = (): boolean => isFresh(clock.now() - awaitsPeersSinceMs, peersTimeoutMs);

  const actions: Actions = {
    permits: (name, { isDue = true } = {}) => {
      if (awaitsPeers() && automaticActions[name].isPausable) return false;
      if (isPaused(name, state.pause, clock.now())) return false;
      if (!isOverBudget(name, state.taken, clock.now())) return true;
      if (isDue) overBudgetActions.add(name);
      return false;
    },
    record: (code, text) => {
      logLine(text);
      add({ atMs: clock.now(), kind: 'action', code, text });
    },
  };

  return {
    ...actions,
    add,
    save,
    /** The events of commands since the agent's start. */
    commandCount: (): number => commandCount,
    removeExpired: log.removeExpired,
    read: (query: EventQuery) =>
      isDiskStalled() ? log.readMemory(query, 'its disk stalls') : log.read(query),
    /** A starting agent may have missed a pause. So it assumes one, until it has asked the other nodes. */
    awaitPeers: (isWaiting: boolean): void => {
      awaitsPeersSinceMs = isWaiting ? clock.now() : Number.NEGATIVE_INFINITY;
    },
    isPauseAssumed: (): boolean => awaitsPeers() && !isPauseOn(state.pause, clock.now()),
    pause: (): Pause | null => state.pause,
    /** Call it only with an authenticated order. An older one changes nothing. */
    offerPause: async (pause: Pause): Promise<void> => {
      if (!isNewerPause(pause, state.pause)) return;
      state = { ...state, pause };
      logLine(describePause(pause));
      const code = pause.untilMs === null ? 'resume' : 'pause';
      add({ atMs: clock.now(), kind: 'change', code, text: describePause(pause) });
      await sharePause();
    },
    faults: () =>
      [...overBudgetActions]
        .filter((name) => isOverBudget(name, state.taken, clock.now()))
        .map(budgetFault),
    metrics: (): readonly Metric[] => [
      {
        name: 'actions_total',
        help: "Automatic actions of this node since its agent's start.",
        // With the zeros, Prometheus sees the first one as an increase.
        samples: Object.keys(automaticActions).map((action) => [
          { action },
          counts.get(action) ?? 0,
        ]),
      },
      single(
        'paused',
        '1 during "krillmanager pause".',
        Number(isPauseOn(state.pause, clock.now())),
      ),
    ],
  };
}
