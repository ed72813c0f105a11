import type { View } from '@krillmanager/agent/reconcile/view';
import { leads } from '@krillmanager/agent/reconcile/view';
import type { Clock, Metric } from '@krillmanager/core';
import { durationText, fault, isFresh, messageOf, minuteMs } from '@krillmanager/core';
import type { Findings, Interval, Task } from './task.ts';
import { failsAfter, seeLog } from './task.ts';

export interface SchedulerPorts {
  /** All intervals use it, so a jump of the wall clock neither starts nor delays a task. */
  readonly monotonicMs: () => number;
  readonly clock: Pick<Clock, 'now'>;
  readonly warn: (line: string) => void;
}

const usualRetryMs = 10_000;
/** Longer than a failover, during which Docker and the volume may refuse. */
const usualPatienceMs = 2 * minuteMs;

/** Runs each task when it is due, and collects what the tasks find. */
export function scheduler(tasks: readonly Task[], ports: SchedulerPorts) {
  const all = tasks.map((task) => schedule(task, ports));
  return {
    /** Starts the due tasks, each by itself. Never rejects; resolves when these have ended. */
    look: async (view: View): Promise<void> => {
      await Promise.all(all.map((each) => each.look(view)));
    },
    findings: (): Required<Findings> => {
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
    ],
  };
}

/** What holds while a task is needed. */
interface Stint {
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

function schedule(task: Task, { monotonicMs, clock, warn }: SchedulerPorts) {
  const { name, explain = failsAfter(usualPatienceMs, name) } = task;
  let stint: Stint | null = null;
  let startedAtMs = Number.NEGATIVE_INFINITY;
  let busySinceMs: number | null = null;
  let logged = '';

  const begin = (): Stint => {
    stint ??= { sinceMs: monotonicMs(), runs: 0 };
    return stint;
  };

  const isDue = ({ sinceMs, runs, failed, succeededAtMs }: Stint, view: View): boolean => {
    const ms = (interval: Interval, count = runs): number =>
      typeof interval === 'number' ? interval : interval(count, view);
    if (monotonicMs() - sinceMs < ms(task.firstAfterMs ?? 0)) return false;
    const everyMs = ms(task.everyMs);
    const doneAtMs = task.doneAtMs?.() ?? null;
    if (doneAtMs !== null && isFresh(clock.now() - doneAtMs, everyMs)) return false;
    const retryMs = task.retryMs ?? Math.min(everyMs, usualRetryMs);
    // Without a success in this stint, there are no findings that could last for a whole interval.
    const isRetry = Boolean(failed) || succeededAtMs === undefined;
    return monotonicMs() - startedAtMs >= (isRetry ? ms(retryMs, failed?.times ?? 0) : everyMs);
  };

  const runIfDue = async (view: View): Promise<void> => {
    const isOurs = task.roles.includes(view.role) && (!task.onlyLeader || leads(view));
    if (!isOurs || (await task.isNeeded?.(view)) === false) {
      stint = null;
      return;
    }
    const now = begin();
    // The operator may have done it by hand.
    if (now.failed && now.failed.doneAtMs !== task.doneAtMs?.()) now.failed = null;
    const dependency = await task.dependsOn?.(view);
    if (dependency !== now.dependency) [now.dependency, now.failed] = [dependency, null];
    else if (!isDue(now, view)) return;
    startedAtMs = monotonicMs();
    now.runs += 1;
    now.found = await task.run(view);
    [now.failed, now.succeededAtMs, logged] = [null, clock.now(), ''];
  };

  const noteFailure = (error: unknown, view: View): void => {
    const now = begin();
    const { times = 0, sinceMs = monotonicMs() } = now.failed ?? {};
    if (messageOf(error) !== logged) warn(`task ${name}: ${messageOf(error)}`);
    logged = messageOf(error);
    const failure = { error, times: times + 1, forMs: monotonicMs() - sinceMs };
    const found = explain(failure, view);
    now.failed = { times: failure.times, sinceMs, found, doneAtMs: task.doneAtMs?.() };
  };

  return {
    name,
    look: async (view: View): Promise<void> => {
      if (busySinceMs !== null) return;
      busySinceMs = monotonicMs();
      await runIfDue(view)
        .catch((error: unknown) => noteFailure(error, view))
        .catch((error: unknown) => warn(`task ${name}, in "explain": ${messageOf(error)}`));
      busySinceMs = null;
    },
    findings: (): readonly Findings[] => {
      const isLate = busySinceMs !== null && monotonicMs() - busySinceMs > task.deadlineMs;
      return [stint?.found ?? {}, stint?.failed?.found ?? {}, isLate ? hangs(task) : {}];
    },
    succeededAtSeconds: (): number | undefined => {
      const atMs = stint && (stint.succeededAtMs ?? task.doneAtMs?.());
      return atMs ? atMs / 1000 : undefined;
    },
  };
}

const hangs = ({ name, deadlineMs }: Task): Findings => ({
  faults: [
    fault(
      'task-hangs',
      `the agent's task "${name}" has not finished within ${durationText(deadlineMs)}`,
      `${seeLog}. If it stays so, run "systemctl restart krillmanager-agent" there`,
    ),
  ],
});
