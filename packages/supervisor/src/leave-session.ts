/**
 * The one place where a running Krill begins an RRDP session. Each new session costs every validator a
 * snapshot.
 *
 * Invariant: a caller names the session that has to end, and asks again until it has ended. So one
 * reset serves all callers, and a reset whose answer comes too late is not repeated.
 */
import { isFresh, minuteMs } from '@krillmanager/core';
import { type Actor, actionsOf, lastActions } from './actions.ts';
import type { Supervision } from './supervision.ts';

interface SessionEnd {
  readonly session: string;
  readonly because: string;
  /** An operator waits for the new session, so the budget does not delay it. */
  readonly isOrdered?: boolean;
  /** When this Krill started. Earlier calls are not in its queue. */
  readonly startedMs?: number;
}

/** Krill may still have the last call in its queue. */
const retryMs = minuteMs;

/** @throws Error if Krill does not answer. Krill may still begin the session */
export async function leaveSession(
  krill: Actor & Pick<Supervision, 'api'>,
  { session, because, isOrdered = false, startedMs = 0 }: SessionEnd,
): Promise<'left' | 'pending' | 'over-budget'> {
  if ((await krill.api.repositoryStats()).session !== session) return 'left';
  const headline = `beginning a new RRDP session after ${session},`;
  const isRequested = lastActions(krill).some(
    ({ text, atMs }) =>
      text.startsWith(headline) && atMs >= startedMs && isFresh(Date.now() - atMs, retryMs),
  );
  if (isRequested) return 'pending';
  const actions = actionsOf(krill);
  if (!isOrdered && !actions.permits('session-reset')) return 'over-budget';
  actions.record('session-reset', `${headline} because ${because}`);
  await krill.api.resetSession();
  return 'left';
}
