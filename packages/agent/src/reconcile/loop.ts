/**
 * The agent's reconcile loop. One tick observes the node, lets `nextAction` choose one action from
 * that view, and runs it. The tick's result determines the pause before the next one.
 *
 * Invariant: every action is based on a new observation. If the observation fails, nothing is
 * changed.
 */

import { type Clock, damagedRecord, type Fault, messageOf } from '@krillmanager/core';
import { type LocalStore, monotonicMs } from '@krillmanager/host';
import { type Action, describeAction, isIdle, perform } from './action.ts';
import { eventOf, pausableActions } from './action-events.ts';
import { type Attempts, describeFailure, failedAction, newAttempts } from './attempts.ts';
import { nextAction } from './decide/next-action.ts';
import type { NodePorts } from './node-ports.ts';
import { observeNode } from './observe-node.ts';
import type { FailedAction, View } from './view.ts';
import type { WakeUp } from './wake-up.ts';

export interface Tick {
  readonly view: View;
  readonly action: Action;
  readonly error: string | null;
  /** Set if a damaged record (a JSON state file) has caused the error. */
  readonly recordFault?: Fault | null;
}

export interface FailedObservation {
  readonly view: null;
  readonly error: string;
  readonly recordFault: Fault | null;
}

const toFailure = (cause: unknown) => ({
  error: messageOf(cause),
  recordFault: damagedRecord(cause),
});

/** Observes the node once, and runs one action. */
export async function tick(
  ports: NodePorts,
  store: LocalStore,
  attempts: Attempts,
  onObserved: () => void = () => undefined,
): Promise<Tick | FailedObservation> {
  const decision = await observeAndDecide(ports, store, attempts).catch(toFailure);
  if ('error' in decision) return { view: null, ...decision };
  onObserved();
  const { view, action } = decision;
  const { error, recordFault } = await perform(action, ports, store).then(
    () => ({ error: null, recordFault: null }),
    toFailure,
  );
  attempts.recordAction(action, error, recordFault);
  // A failed restart has still interrupted a service, so it belongs in the operator's timeline.
  // Other failures repeat within seconds, and are reported as faults instead.
  const hadEffect = error === null || ['restart', 'catchUp'].includes(action.do);
  const event = hadEffect ? eventOf(action, view) : null;
  if (event !== null) ports.actions.record(...event);
  return { view, action, error, recordFault };
}

async function observeAndDecide(
  ports: NodePorts,
  store: LocalStore,
  { history, recordObservation }: Attempts,
) {
  const node = await observeNode(ports, store);
  recordObservation(node);
  const pausedByOperator = pausableActions.filter((name) => !ports.actions.permits(name));
  const view = { ...node, paused: pausedByOperator, attempts: history() };
  return { view, action: nextAction(view) };
}

/** The pause if there is nothing to do. It can be long, because an incoming request ends it. */
const restMs = 10_000;
const waitMs = 1000;
const maxBackOffMs = 30_000;

/** The pause before the next tick, in milliseconds. Consecutive failures back off exponentially. */
export function pauseAfter(result: Tick | FailedObservation, failures: number): number {
  if (result.view === null || isFailure(result)) return Math.min(maxBackOffMs, 500 * 2 ** failures);
  const { action } = result;
  if (action.do === 'rest') return restMs;
  return action.do === 'wait' || action.do === 'refuse' ? waitMs : 0;
}

/** Whether the observation or the action failed, or the only work left has failed before. */
export const isFailure = (result: Tick | FailedObservation): boolean =>
  result.view === null ||
  result.error !== null ||
  (isIdle(result.action) && result.view.attempts.failed.length > 0);

/** Whether the operator must be told, because the node may not recover by itself. */
export const isStuck = (result: Tick): boolean =>
  isFailure(result) || result.action.do === 'refuse';

interface Loop {
  readonly ports: NodePorts;
  readonly store: LocalStore;
  readonly clock: Clock;
  readonly wakeUp: WakeUp;
  /** Called after every observation, action and pause, to feed the watchdog. */
  readonly onProgress: () => void;
  readonly onTick: (tick: Tick | FailedObservation, doing: string) => void;
  readonly isStopped: () => boolean;
}

export async function runLoop(loop: Loop): Promise<void> {
  const { ports, store, clock, wakeUp, onProgress, onTick, isStopped } = loop;
  const attempts = newAttempts(monotonicMs);
  let failures = 0;
  while (!isStopped()) {
    const startedAtMs = monotonicMs();
    const result = await tick(ports, store, attempts, onProgress);
    onProgress();
    failures = isFailure(result) ? failures + 1 : 0;
    onTick(result, describeTick(result));
    const jitter = 0.9 + Math.random() * 0.2;
    const pauseMs = pauseAfter(result, failures) * jitter;
    const tickDurationMs = monotonicMs() - startedAtMs;
    // A request shortens the pause, but less so after a slow tick, to spare a busy server.
    await wakeUp.pause(pauseMs, clock, tickDurationMs);
    onProgress();
  }
}

export function describeTick(result: Tick | FailedObservation): string {
  if (result.view === null) return `looking at this node failed: ${result.error}`;
  const failure = failureOf(result);
  return failure === null ? describeAction(result.action) : describeFailure(failure);
}

/** The failure to report: that of this tick, or an earlier one if nothing else is left to do. */
export function failureOf({ view, action, error, recordFault }: Tick): FailedAction | null {
  if (error !== null) return failedAction(action, error, recordFault);
  return action.do === 'rest' ? (view.attempts.failed[0] ?? null) : null;
}

/** Longer than any action may take. Loading images may take 10 minutes. */
const hungAfterMs = 660_000;

/** Detects a hung loop: one that has not called `onProgress` for too long. */
export function loopWatchdog(nowMs: () => number) {
  let lastProgressAtMs = nowMs();
  return {
    onProgress: (): void => {
      lastProgressAtMs = nowMs();
    },
    isHung: (): boolean => nowMs() - lastProgressAtMs > hungAfterMs,
  };
}
