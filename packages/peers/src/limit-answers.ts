import { setTimeout as sleep } from 'node:timers/promises';
import { type Clock, isFresh } from '@krillmanager/core';

/**
 * One question serves all callers that arrive before its answer, and those that arrive soon after
 * it was asked. Load balancers or a flood of requests then cause only one check of Docker and NGINX
 * in that time.
 * @param forMs the maximum age of an answer, from the time of its question; a failure is not kept
 */
export function sharedAnswer<T>(
  ask: () => Promise<T>,
  { now }: Pick<Clock, 'now'>,
  forMs: number,
): () => Promise<T> {
  let last: { readonly answer: Promise<T>; readonly atMs: number; isSettled: boolean } | null =
    null;
  return () => {
    if (last !== null && (!last.isSettled || isFresh(now() - last.atMs, forMs))) return last.answer;
    const current = { answer: ask(), atMs: now(), isSettled: false };
    last = current;
    current.answer.then(
      () => {
        current.isSettled = true;
      },
      () => {
        if (last === current) last = null;
      },
    );
    return current.answer;
  };
}

/** This many questions may come at once after a pause. */
const burstSize = 8;

/**
 * Asks once in this many milliseconds on average, for all requests that have arrived by then. A
 * flood of requests therefore costs no more. Unlike a shared answer, this one is never older than
 * the request. So a caller sees the result of its own change.
 */
export function nextAnswer<T>(
  ask: () => Promise<T>,
  clock: Clock,
  everyMs: number,
): () => Promise<T> {
  // A leaky bucket: each question moves `dueAtMs` on by `everyMs`, and may come up to `slackMs` before it.
  const slackMs = (burstSize - 1) * everyMs;
  let dueAtMs = Number.NEGATIVE_INFINITY;
  let next: Promise<T> | null = null;
  const askInTurn = async (): Promise<T> => {
    // If the clock was set back, the time since the last questions is unknown.
    const delayMs = Math.min(dueAtMs - slackMs - clock.now(), everyMs);
    await clock.sleep(Math.max(delayMs, 0));
    next = null;
    const now = clock.now();
    dueAtMs = Math.min(Math.max(dueAtMs, now), now + slackMs) + everyMs;
    return ask();
  };
  return () => {
    next ??= askInTurn();
    return next;
  };
}

/**
 * Gives the last answer if a new one takes longer than this. Only the first caller waits without a
 * limit. A question that hangs is not asked a second time.
 */
export function lastIfLate<T>(ask: () => Promise<T>, timeoutMs: number): () => Promise<T> {
  let last: { readonly answer: T } | null = null;
  let pendingAnswer: Promise<T> | null = null;
  const askAndKeep = async (): Promise<T> => {
    const answer = await ask();
    last = { answer };
    return answer;
  };
  return () => {
    pendingAnswer ??= askAndKeep().finally(() => {
      pendingAnswer = null;
    });
    if (last === null) return pendingAnswer;
    return Promise.race([pendingAnswer, sleep(timeoutMs, last.answer, { ref: false })]);
  };
}
