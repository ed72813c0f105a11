import { type Clock, messageOf } from '@krillmanager/core';
import type { LocalStore } from '@krillmanager/host';
import { monotonicMs } from '@krillmanager/host';
import { type Action, describeAction, isIdle, perform } from './action.ts';
import { type Attempts, describeFailure, newAttempts } from './attempts.ts';
import { eventOf, pausable } from './automatic.ts';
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
export interface FailedLook {
  readonly view: null;
  readonly error: string;
}

/** Looks once and acts once. @param looked called between the two */
export async function tick(
  ports: NodePorts,
  store: LocalStore,
  attempts: Attempts,
  looked: () => void = () => undefined,
): Promise<Tick | FailedLook> {
  const decided = await decide(ports, store, attempts).catch(messageOf);
  if (typeof decided === 'string') return { view: null, error: decided };
  looked();
  const { view, action } = decided;
  const error = await perform(action, ports, store).then(() => null, messageOf);
  attempts.note(action, error);
  // A failed restart has still stopped something. Other failures repeat within seconds, and are faults.
  const event =
    error === null || ['restart', 'renew'].includes(action.do) ? eventOf(action, view) : null;
  if (event !== null) ports.actions.record(...event);
  return { view, action, error };
}

async function decide(ports: NodePorts, store: LocalStore, { tried, noteLook }: Attempts) {
  const node = await observeNode(ports, store);
  noteLook(node);
  const paused = pausable.filter((name) => !ports.actions.permits(name));
  const view = { ...node, paused, tried: tried() };
  return { view, action: nextAction(view) };
}

/** The pause may be long, because a command that changes something ends it ({@link WakeUp}). */
const restMs = 10_000;
const waitMs = 1000;
const longestBackOffMs = 30_000;

/** After an action, the next look follows at once; at rest after 10 s; after failures later. */
export function pauseAfter(done: Tick | FailedLook, failures: number): number {
  if (done.view === null || wentWrong(done)) return Math.min(longestBackOffMs, 500 * 2 ** failures);
  const { action } = done;
  if (action.do === 'rest') return restMs;
  return action.do === 'wait' || action.do === 'refuse' ? waitMs : 0;
}

/** The action failed, or only actions that failed before were left. */
export const wentWrong = (done: Tick | FailedLook): boolean =>
  done.view === null ||
  done.error !== null ||
  (isIdle(done.action) && done.view.tried.failed.length > 0);

/** Whether the operator must be told, because the node may not recover by itself. */
export const isStuck = (done: Tick): boolean => wentWrong(done) || done.action.do === 'refuse';

interface Loop {
  readonly ports: NodePorts;
  readonly store: LocalStore;
  readonly clock: Clock;
  readonly wakeUp: WakeUp;
  /** Called after every look, action and pause. */
  readonly moved: () => void;
  /** Called after every tick. */
  readonly seen: (tick: Tick | FailedLook, doing: string) => void;
  readonly stopped: () => boolean;
}

/** The loop decides nothing. The table chooses the action, and the result the pause. */
export async function runLoop(loop: Loop): Promise<void> {
  const { ports, store, clock, wakeUp, moved, seen, stopped } = loop;
  const attempts = newAttempts(monotonicMs);
  let failures = 0;
  while (!stopped()) {
    const beganMs = monotonicMs();
    const done = await tick(ports, store, attempts, moved);
    moved();
    failures = wentWrong(done) ? failures + 1 : 0;
    seen(done, describeTick(done));
    const jitter = 0.9 + Math.random() * 0.2;
    await wakeUp.pause(pauseAfter(done, failures) * jitter, clock, monotonicMs() - beganMs);
    moved();
  }
}

export function describeTick(done: Tick | FailedLook): string {
  if (done.view === null) return `looking at this node failed: ${done.error}`;
  const { view, action, error } = done;
  const what = describeAction(action);
  if (error !== null) return describeFailure({ what, error });
  const [failure] = view.tried.failed;
  return action.do === 'rest' && failure !== undefined ? describeFailure(failure) : what;
}

/** Longer than any action may take. Loading images may take 10 minutes. */
const stuckAfterMs = 660_000;

/**
 * Detects a loop that hangs, because a look, an action or a pause does not end. Call `moved` when
 * one has ended.
 */
export function loopWatch(nowMs: () => number) {
  let movedAt = nowMs();
  return {
    moved: (): void => {
      movedAt = nowMs();
    },
    hangs: (): boolean => nowMs() - movedAt > stuckAfterMs,
  };
}

/** The shortest time between two looks, however many requests come. */
const watchedMs = 250;
/** The same on a busy server, whose agent would otherwise look all the time. */
const busyMs = 1500;

/** Ends the pause of the agent's loop when a request arrives, so that the caller waits less. */
export class WakeUp {
  #asked = false;
  #wake: (() => void) | null = null;

  /** Call it when a request arrives. */
  request(): void {
    this.#asked = true;
    this.#wake?.();
  }

  /**
   * Sleeps for this many milliseconds, or less if a request arrives.
   * @param lookMs how long the last look took
   */
  async pause(ms: number, clock: Clock, lookMs = 0): Promise<void> {
    const minMs = Math.min(ms, Math.max(watchedMs, Math.min(4 * lookMs, busyMs)));
    await clock.sleep(minMs);
    if (ms > minMs && !this.#asked) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await Promise.race([clock.sleep(ms - minMs), promise]);
      this.#wake = null;
    }
    this.#asked = false;
  }
}
