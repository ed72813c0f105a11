import type { Fault, FaultCode, Metric, NodeStatus, Role } from '@krillmanager/core';
import { fault, messageOf } from '@krillmanager/core';
import type { RunsOn } from './choose-node.ts';
import type { NodeView } from './node-view.ts';
import { volumeFault } from './volume-fault.ts';

/** What a task has found. It holds until the task's next success. */
export interface Findings {
  readonly faults?: readonly Fault[];
  /** Worth knowing, but no fault. */
  readonly notes?: readonly string[];
  /** Fields of the node's status. */
  readonly status?: Partial<NodeStatus>;
  readonly metrics?: readonly Metric[];
}

/** Runs that have failed in a row. */
export interface Failure {
  /** The error of the last run. */
  readonly error: unknown;
  readonly times: number;
  /** The time since the first failure. */
  readonly forMs: number;
}

/** Milliseconds from one start to the next, after `count` runs. */
export type Interval<View> = number | ((count: number, view: View) => number);

/**
 * Work of the agent beside its loop. The scheduler calls all of it, and catches every error.
 * @template View the agent's own tasks see more of the node
 */
export interface Task<View extends NodeView = NodeView> {
  /** In faults, metrics and the log. */
  readonly name: string;
  /** Default: members only, because a mirror has no volume, Swarm or Krill. */
  readonly roles?: readonly Role[];
  /** Default: on every node with one of these roles. */
  readonly runsOn?: RunsOn;
  /** 0: at each observation of the loop, which comes every 10 s at rest. */
  readonly everyMs: Interval<View>;
  /** A longer run is a fault. No second run begins meanwhile. Default: 5 minutes. */
  readonly timeoutMs?: number;
  readonly run: (view: View) => Promise<Findings | undefined>;

  /** While this is false, the task does not run, and has no findings. */
  readonly isNeeded?: (view: View) => boolean | Promise<boolean>;
  /** The task must have been needed for this long. */
  readonly firstAfterMs?: Interval<View>;
  /** If this text changes, the task is due at once, whatever its intervals say. Its failures are forgotten. */
  readonly dependsOn?: (view: View) => string | Promise<string>;
  /**
   * The stored time of its last success, in milliseconds since the epoch; null if there was none.
   * With it, a daily task is not repeated because the agent has restarted.
   */
  readonly doneAtMs?: () => number | null;
  /** In place of `everyMs` after a failure. Default: 10 s at most. */
  readonly retryMs?: Interval<View>;
  /** Reports a failure. Default: the fault `task-fails`, once it has lasted for two minutes. */
  readonly explain?: (failure: Failure, view: View) => Findings;
}

/** An interval that doubles each time. */
export const backOff =
  (firstMs: number, longestMs: number) =>
  (count: number): number =>
    Math.min(longestMs, firstMs * 2 ** (count - 1));

/** For `explain`: the first failure is a fault with this code, unless the volume is its cause. */
export const failsAs =
  (code: FaultCode, prefix: string, remedy: string) =>
  ({ error }: Failure): Findings => ({
    faults: [volumeFault(error) ?? fault(code, `${prefix}${messageOf(error)}`, remedy)],
  });

/** For `explain`: failures are a fault once they have lasted for this long. */
export const failsAfter =
  (graceMs: number, name: string) =>
  (failure: Failure): Findings =>
    failure.forMs < graceMs
      ? {}
      : failsAs('task-fails', `the agent's task "${name}" keeps failing: `, seeLog)(failure);

export const seeLog = 'see "krillmanager logs agent"';
