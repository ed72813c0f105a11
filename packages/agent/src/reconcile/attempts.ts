import { type Action, describeAction, isIdle } from './action.ts';
import type { FailedAction, Tried, View } from './view.ts';

export type Attempts = ReturnType<typeof newAttempts>;

/**
 * Records the agent's attempts between looks. A new agent starts without any.
 * @param monotonicMs because the wall clock may be changed meanwhile
 */
export function newAttempts(monotonicMs: () => number) {
  const failed = new Map<string, string>();
  const startedAt = new Map<string, number>();
  const restartedAt = new Map<string, number>();
  const renewedAt = new Map<string, number>();
  let lostAtMs: number | null = null;
  const ago = (times: ReadonlyMap<string, number>): Readonly<Record<string, number>> => {
    const now = monotonicMs();
    return Object.fromEntries([...times].map(([name, at]) => [name, now - at]));
  };
  return {
    tried: (): Tried => ({
      failed: [...failed].map(([what, error]) => ({ what, error })),
      startedAgoMs: ago(startedAt),
      restartedAgoMs: ago(restartedAt),
      renewedAgoMs: ago(renewedAt),
      ...(lostAtMs !== null && { repositoryLostMs: monotonicMs() - lostAtMs }),
    }),
    noteLook: ({ lacksRepository }: Pick<View, 'lacksRepository'>): void => {
      lostAtMs = lacksRepository ? (lostAtMs ?? monotonicMs()) : null;
    },
    note: (action: Action, error: string | null): void => {
      const what = describeAction(action);
      // A new round begins: either all other actions had their turn, or only this one was left.
      if (isIdle(action) || failed.has(what)) failed.clear();
      if (error !== null) failed.set(what, error);
      const now = monotonicMs();
      if (action.do === 'serve') startedAt.set(action.container.name, now);
      if (action.do === 'restart') {
        startedAt.set(action.name, now);
        restartedAt.set(action.name, now);
      }
      if (action.do !== 'renew') return;
      renewedAt.set(action.what, now);
      if (action.what === 'krillsync') startedAt.set(action.what, now);
    },
  };
}

export const hasFailed = (action: Action, { failed }: Tried): boolean =>
  failed.some(({ what }) => what === describeAction(action));

export const describeFailure = ({ what, error }: FailedAction): string =>
  `${what} failed: ${error}`;
