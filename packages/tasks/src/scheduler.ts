import type { Clock, Metric } from '@krillmanager/core';
import { durationText, fault, isFresh, membersOnly, messageOf, minuteMs } from '@krillmanager/core';
import type { IsChosen } from './choose-node.ts';
import type { NodeView } from './node-view.ts';
import { type Findings, failsAfter, type Interval, seeLog, type Task } from './task.ts';

export interface SchedulerPorts {
  /** All intervals use it, so a jump of the wall clock neither starts nor delays a task. */
  readonly monotonicMs: () => number;
  readonly clock: Pick<Clock, 'now'>;
  readonly isChosen: IsChosen;
  readonly warn: (line: string) => void;
}

const usualRetryMs = 10_000;
/** Longer than a failover, during which Docker and the volume may refuse. */
const defaultGraceMs = 2 * minuteMs;

/** Runs each task when it is due, and collects what the tasks find. */
export function scheduler<View extends NodeView>(
  tasks: readonly Task<View>[],
  ports: SchedulerPorts,
) {
  const all = tasks.map((task) => schedule(task, ports));
  return {
    /** For tasks that use these findings themselves, and so cannot exist before the scheduler. */
    add: (task: Task<View>): void => void all.push(schedule(task, ports)),
    /** Starts the due tasks, each by itself. Never rejects; resolves when these have ended. */
    poll: async (view: View): Promise<void> => {
      await Promise.all(all.map((each) => each.poll(view)));
    },
    findings: (): Required<Omit<Findings, 'metrics'>> => {
      const found = all.flatMap((each) => each.findings());
      return {
        faults: found.flatMap(({ faults = [] }) => faults),
        notes: found.flatMap(({ notes = [] }) => notes),
        status: Object.assign({}, ...found.map(({ status }) => status)),
      };
    },
    metrics: (): readonly Metric[] => [
      {
        name: 'task_success_timestamp_seconds',
        help: 'When a task of the agent last succeeded. Absent before that, and while it is not needed.',
        samples: all.map((each) => [{ task: each.name }, each.succeededAtSeconds()]),
      },
      ...all.flatMap((each) => each.findings()).flatMap(({ metrics = [] }) => metrics),
    ],
  };
}

/** A task's state. It is reset when the task is no longer needed. */
interface TaskState {
  readonly sinceMs: number;
  runs: number;
  dependency?: string | undefined;
  found?: Findings | undefined;
  succeededAtMs?: number;
  failed?: Failed | null;
}

interface Failed {
  readonly times: number;
  readonly sinceMs: number;
  readonly found: Findings;
  /** The stored success before these failures. */
  readonly doneAtMs: number | null | undefined;
}

function schedule<View extends NodeView>(
  task: Task<View>,
  { monotonicMs, clock, isChosen, warn }: SchedulerPorts,
) {
  const { name, runsOn, roles = membersOnly, timeoutMs = 5 * minuteMs } = task;
  const { explain = failsAfter(defaultGraceMs, name) } = task;
  let current: TaskState | null = null;
  let startedAtMs = Number.NEGATIVE_INFINITY;
  let busySinceMs: number | null = null;
  let logged = '';

  const begin = (): TaskState => {
    current ??= { sinceMs: monotonicMs(), runs: 0 };
    return current;
  };

  const isDue = ({ sinceMs, runs, failed, succeededAtMs }: TaskState, view: View): boolean => {
    const ms = (interval: Interval<View>, count = runs): number =>
      typeof interval === 'number' ? interval : interval(count, view);
    if (monotonicMs() - sinceMs < ms(task.firstAfterMs ?? 0)) return false;
    const everyMs = ms(task.everyMs);
    const doneAtMs = task.doneAtMs?.() ?? null;
    if (doneAtMs !== null && isFresh(clock.now() - doneAtMs, everyMs)) return false;
    const retryMs = task.retryMs ?? Math.min(everyMs, usualRetryMs);
    // A task without a success since it became needed has no findings yet, so it waits only for the retry interval.
    const isRetry = Boolean(failed) || succeededAtMs === undefined;
    return monotonicMs() - startedAtMs >= (isRetry ? ms(retryMs, failed?.times ?? 0) : everyMs);
  };

  const runIfDue = async (view: View): Promise<void> => {
    const isOurs = roles.includes(view.role) && (!runsOn || isChosen(runsOn, view));
    if (!isOurs || (await task.isNeeded?.(view)) === false) {
      current = null;
      return;
    }
    const state = begin();
    // A new stored success ends the failures: the operator may have done the task's work by hand.
    if (state.failed && state.failed.doneAtMs !== task.doneAtMs?.()) state.failed = null;
    const dependency = await task.dependsOn?.(view);
    if (dependency !== state.dependency) {
      state.dependency = dependency;
      state.failed = null;
    } else if (!isDue(state, view)) return;
    startedAtMs = monotonicMs();
    state.runs += 1;
    state.found = await task.run(view);
    state.failed = null;
    state.succeededAtMs = clock.now();
    logged = '';
  };

  const noteFailure = (error: unknown, view: View): void => {
    const state = begin();
    const { times = 0, sinceMs = monotonicMs() } = state.failed ?? {};
    if (messageOf(error) !== logged) warn(`task ${name}: ${messageOf(error)}`);
    logged = messageOf(error);
    const failure = { error, times: times + 1, forMs: monotonicMs() - sinceMs };
    const found = explain(failure, view);
    state.failed = { times: failure.times, sinceMs, found, doneAtMs: task.doneAtMs?.() };
  };

  return {
    name,
    poll: async (view: View): Promise<void> => {
      if (busySinceMs !== null) return;
      busySinceMs = monotonicMs();
      await runIfDue(view)
        .catch((error: unknown) => noteFailure(error, view))
        .catch((error: unknown) => warn(`task ${name}, in "explain": ${messageOf(error)}`));
      busySinceMs = null;
    },
    findings: (): readonly Findings[] => {
      const isLate = busySinceMs !== null && monotonicMs() - busySinceMs > timeoutMs;
      return [
        current?.found ?? {},
        current?.failed?.found ?? {},
        isLate ? hangs(name, timeoutMs) : {},
      ];
    },
    succeededAtSeconds: (): number | undefined => {
      const atMs = current && (current.succeededAtMs ?? task.doneAtMs?.());
      return atMs ? atMs / 1000 : undefined;
    },
  };
}

const hangs = (name: string, timeoutMs: number): Findings => ({
  faults: [
    fault(
      'task-hangs',
      `the agent's task "${name}" has not finished within ${durationText(timeoutMs)}`,
      `${seeLog}. If it stays so, run "systemctl restart krillmanager-agent" there`,
    ),
  ],
});
