/**
 * Records which actions of the reconcile loop have failed, and when services were last started. The
 * loop uses this to skip a failing action and to rate-limit restarts. It is kept in memory only.
 *
 * Failures are kept for one round, which ends when the loop idles or repeats a failed action. Until
 * then, `hasFailed` is true for them. The loop skips only some kinds of failed action, such as the
 * start of a container, so that less urgent actions get their turn.
 */

import type { Fault } from '@krillmanager/core';
import { type Action, describeAction, isIdle } from './action.ts';
import type { AttemptHistory, FailedAction, View } from './view.ts';

export type Attempts = ReturnType<typeof newAttempts>;

/** @param monotonicMs a monotonic clock, because the wall clock may jump */
export function newAttempts(monotonicMs: () => number) {
  const failures = new Map<string, FailedAction>();
  const startedAt = new Map<string, number>();
  const restartedAt = new Map<string, number>();
  /** A lagging node catches up by one of two remedies: a restart of krillsync, or a remount. */
  const catchUpAt = new Map<string, number>();
  /** Since when Krill's RRDP files are unreadable on the shared volume; null if they are not. */
  let repositoryLostAtMs: number | null = null;
  const toAgesMs = (times: ReadonlyMap<string, number>): Readonly<Record<string, number>> => {
    const now = monotonicMs();
    return Object.fromEntries([...times].map(([name, at]) => [name, now - at]));
  };
  return {
    history: (): AttemptHistory => ({
      failed: [...failures.values()],
      startedAgoMs: toAgesMs(startedAt),
      restartedAgoMs: toAgesMs(restartedAt),
      catchUpAgoMs: toAgesMs(catchUpAt),
      ...(repositoryLostAtMs !== null && { repositoryLostMs: monotonicMs() - repositoryLostAtMs }),
    }),
    recordObservation: ({ lacksRepository }: Pick<View, 'lacksRepository'>): void => {
      repositoryLostAtMs = lacksRepository ? (repositoryLostAtMs ?? monotonicMs()) : null;
    },
    /**
     * @param error null if the action succeeded
     * @param fault set if a damaged record has caused the error
     */
    recordAction: (action: Action, error: string | null, fault?: Fault | null): void => {
      const what = describeAction(action);
      const isRoundOver = isIdle(action) || failures.has(what);
      if (isRoundOver) failures.clear();
      if (error !== null) failures.set(what, failedAction(action, error, fault));
      const now = monotonicMs();
      if (action.do === 'startContainer') startedAt.set(action.container.name, now);
      if (action.do === 'restart') {
        startedAt.set(action.name, now);
        restartedAt.set(action.name, now);
      }
      if (action.do !== 'catchUp') return;
      catchUpAt.set(action.what, now);
      if (action.what === 'krillsync') startedAt.set(action.what, now);
    },
  };
}

export const failedAction = (
  action: Action,
  error: string,
  recordFault?: Fault | null,
): FailedAction => ({
  what: describeAction(action),
  error,
  ...(action.do === 'reload' && { code: 'nginx-reload-fails' }),
  ...(recordFault && { recordFault }),
});

export const hasFailed = (action: Action, { failed }: AttemptHistory): boolean =>
  failed.some(({ what }) => what === describeAction(action));

export const describeFailure = ({ what, error }: FailedAction): string =>
  `${what} failed: ${error}`;
