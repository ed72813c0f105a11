import { afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals';
import { keepLocks, type LockEvidence, whyOverdue } from './lock-keeper.ts';
import type { TwoLocks } from './two-locks.ts';

const none = -100;
const seen = (seenAgoMs: number, unbrokenMs: number) => ({ seenAgoMs, unbrokenMs });
type Row = [boolean, number, number, LockEvidence['majority'], string];
const rows: readonly Row[] = [
  [false, 1000, none, 'unknown', 'it was renewed just now'],
  [false, 4000, 3900, 'unknown', 'a contender may have a lock for a moment'],
  [false, 60_000, none, 'alone', 'a single server is slow'],
  [true, 120_001, none, 'alone', 'the volume of a single server hangs for good'],
  [true, 4001, none, 'unknown', 'without heartbeats the renewal alone counts'],
  [false, 4001, none, seen(500, 9000), 'the volume is silent while a majority is there'],
  [false, 4001, 5, seen(500, 9000), 'a contender was first, then the volume was silent'],
  [true, 4001, none, seen(2001, 9000), 'we may be the ones who are cut'],
  [true, 7000, none, seen(1, 40), 'we were paused, and a majority is seen again'],
  [true, 4001, none, seen(500, 4000), 'the majority was lost since the renewal'],
  [true, 7000, 6900, seen(500, 9000), 'we were cut, and hear that the locks are taken'],
  [true, 10_001, none, seen(0, 20_000), "no other node's loss silences it that long"],
];

test.each(rows)(
  '%s, %d ms after a renewal, refused after %d ms, majority %j: %s',
  (overdue, renewedMs, refusedAfterMs, majority) =>
    expect(whyOverdue({ renewedAgoMs: renewedMs, refusedAfterMs, majority }) !== null).toBe(
      overdue,
    ),
);

describe('the loss of the locks is signalled', () => {
  beforeEach(() => void jest.useFakeTimers());
  afterEach(() => void jest.useRealTimers());
  const never = new Promise<never>(() => undefined);
  const lossOf = (change: Partial<TwoLocks>): AbortSignal => {
    const locks = { renewedAt: performance.now(), refusedAt: 0, lost: never, renew: () => never };
    return keepLocks({ ...locks, ...change } as TwoLocks, () => 'unknown').lost;
  };

  test.each([
    ['a renewal is overdue', 0, 4100],
    ['a frozen process continues', 4500, 100],
  ])('within 100 ms after %s', (_what, renewedAgoMs, afterMs) => {
    const loss = lossOf({ renewedAt: performance.now() - renewedAgoMs });
    jest.advanceTimersByTime(afterMs - 100);
    expect(loss.aborted).toBe(false);
    jest.advanceTimersByTime(100);
    expect(loss.aborted).toBe(true);
  });

  test('at once if a holder exits', async () => {
    const loss = lossOf({ lost: Promise.resolve() });
    await Promise.resolve();
    expect(loss.aborted).toBe(true);
  });
});
