import { type Clock, messageOf } from '@krillmanager/core';
import type { LocalStore } from '@krillmanager/host';
import { monotonicMs } from '@krillmanager/host';
import { type Action, describeAction, isIdle, perform } from './action.ts';
import { eventOf, pausableActions } from './action-events.ts';
import { type Attempts, describeFailure, newAttempts } from './attempts.ts';
import { nextAction } from './next-action.ts';
import type { NodePorts } from './node-ports.ts';
import { observeNode } from './observe-node.ts';
import type { View } from './view.ts';

export interface Tick {
  readonly view: View;
  readonly action: Action;
  readonly error: string | null;
}

/** If the agent cannot see its node, it changes nothing. */
export interface FailedObservation {
  readonly view: null;
  readonly error: string;
}

/** Looks once and acts once. @param onObserved called between the two */
export async function tick(
  ports: NodePorts,
  store: LocalStore,
  attempts: Attempts,
  onObserved: () => void = () => undefined,
): Promise<Tick | FailedObservation> {
  const decision = await observeAndDecide(ports, store, attempts).catch(messageOf);
  if (typeof decision === 'string') return { view: null, error: decision };
  onObserved();
  const { view, action } = decision;
  const error = await perform(action, ports, store).then(() => null, messageOf);
  attempts.recordAction(action, error);
  // A failed restart has still stopped something. Other failures repeat within seconds, and are faults.
  const event =
    error === null || ['restart', 'catchUp'].includes(action.do) ? eventOf(action, view) : null;
  if (event !== null) ports.actions.record(...event);
  return { view, action, error };
}

async function observeAndDecide(
  ports: NodePorts,
  store: LocalStore,
  { history, recordObservation }: Attempts,
) {
  const node = await observeNode(ports, store);
  recordObservation(node);
  const paused = pausableActions.filter((name) => !ports.actions.permits(name));
  const view = { ...node, paused, attempts: history() };
  return { view, action: nextAction(view) };
}

/** The pause may be long, because a command that changes something ends it ({@link WakeUp}). */
const restMs = 10_000;
const waitMs = 1000;
const maxBackOffMs = 30_000;

/** After an action, the next look follows at once; at rest after 10 s; after failures later. */
export function pauseAfter(result: Tick | FailedObservation, failures: number): number {
  if (result.view === null || isFailure(result)) return Math.min(maxBackOffMs, 500 * 2 ** failures);
  const { action } = result;
  if (action.do === 'rest') return restMs;
  return action.do === 'wait' || action.do === 'refuse' ? waitMs : 0;
}

/** The action failed, or only actions that failed before were left. */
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
  /** Called after every look, action and pause. */
  readonly onProgress: () => void;
  /** Called after every tick. */
  readonly onTick: (tick: Tick | FailedObservation, doing: string) => void;
  readonly isStopped: () => boolean;
}

/** The loop decides nothing. The table chooses the action, and the result the pause. */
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
    await wakeUp.pause(pauseAfter(result, failures) * jitter, clock, monotonicMs() - startedAtMs);
    onProgress();
  }
}

export function describeTick(result: Tick | FailedObservation): string {
  if (result.view === null) return `looking at this node failed: ${result.error}`;
  const { view, action, error } = result;
  const what = describeAction(action);
  if (error !== null) return describeFailure({ what, error });
  const [failure] = view.attempts.failed;
  return action.do === 'rest' && failure !== undefined ? describeFailure(failure) : what;
}

/** Longer than any action may take. Loading images may take 10 minutes. */
const hungAfterMs = 660_000;

/**
 * Detects a loop that hangs, because a look, an action or a pause does not end. Call `moved` when
 * one has ended.
 */
export function loopWatchdog(nowMs: () => number) {
  let lastProgressAtMs = nowMs();
  return {
    onProgress: (): void => {
      lastProgressAtMs = nowMs();
    },
    isHung: (): boolean => nowMs() - lastProgressAtMs > hungAfterMs,
  };
}

/** The shortest time between two looks, however many requests come. */
const minPauseMs = 250;
/** The same on a busy server, whose agent would otherwise look all the time. */
const minPauseWhenBusyMs = 1500;

/** Ends the pause of the agent's loop when a request arrives, so that the caller waits less. */
export class WakeUp {
  #isRequested = false;
  #wake: (() => void) | null = null;

  /** Call it when a request arrives. */
  request(): void {
    this.#isRequested = true;
    this.#wake?.();
  }

  /**
   * Sleeps for this many milliseconds, or less if a request arrives.
   * @param tickMs how long the last look took
   */
  async pause(ms: number, clock: Clock, tickMs = 0): Promise<void> {
    const minMs = Math.min(ms, Math.max(minPauseMs, Math.min(4 * tickMs, minPauseWhenBusyMs)));
    await clock.sleep(minMs);
    if (ms > minMs && !this.#isRequested) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await Promise.race([clock.sleep(ms - minMs), promise]);
      this.#wake = null;
    }
    this.#isRequested = false;
  }
}
