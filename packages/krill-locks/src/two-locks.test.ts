import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { counts } from '@krillmanager/testkit/counts';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { tryLock } from './lock-holder.ts';
import { holdersOf } from './testing/holders-of.ts';
import { acquireEveryMs } from './timing.ts';
import { TwoLocks } from './two-locks.ts';

const stopSignal = new AbortController().signal;
const renewals = counts.lockRenewals;
let directory: string;
let files: readonly [string, string];

beforeEach(() => {
  directory = temporaryDirectory();
  files = [join(directory, 'a'), join(directory, 'b')];
});

async function hold(): Promise<TwoLocks> {
  const outcome = await TwoLocks.tryAcquire(files, stopSignal);
  if (!outcome.held) throw new Error(outcome.detail);
  return outcome;
}

describe('the owner of both locks', () => {
  test('is one process, until the locks are released', async () => {
    const locks = await hold();
    expect(await TwoLocks.tryAcquire(files, stopSignal)).toMatchObject({ why: 'taken' });
    await locks.release();
    await (await hold()).release();
  });

  test.each([0, 1] as const)('is told that lock %d was lost', async (index) => {
    const locks = await hold();
    for (const pid of await holdersOf(files[index])) process.kill(pid, 'SIGKILL');
    await locks.lost;
    await locks.release();
  });

  test('is not told about locks that it released itself', async () => {
    const locks = await hold();
    for (let count = 0; count < 4; count++) await locks.renew(stopSignal);
    await locks.release();
    expect(await Promise.race([locks.lost.then(() => 'lost'), pause(100, 'kept')])).toBe('kept');
  });

  test('dates a renewal from its start', async () => {
    const locks = await hold();
    const before = performance.now();
    expect(locks.renewedAt).toBeLessThan(before);
    await locks.renew(stopSignal);
    expect(locks.renewedAt).toBeGreaterThanOrEqual(before);
    await locks.release();
  });

  test('releases a lock whose renewal completes after the release', async () => {
    const locks = await hold();
    const renewing = locks.renew(stopSignal);
    await locks.release();
    await renewing;
    await (await hold()).release();
  });
});

describe('a contender for the locks', () => {
  test('releases the first lock if the second is taken', async () => {
    const second = await tryLock(files[1], stopSignal);
    expect(await TwoLocks.tryAcquire(files, stopSignal)).toMatchObject({
      held: false,
      why: 'taken',
    });
    expect(await holdersOf(files[0])).toEqual([]);
    if (second.held) await second.release();
  });

  test(`never gets them, nor keeps the holder from renewing, ${renewals} times`, async () => {
    const locks = await hold();
    const signal = new AbortController();
    let [attempts, stolen, refusals, slowestMs] = [0, 0, 0, 0];
    // One contender without a pause, and one as in the product.
    const contenders = [0, acquireEveryMs].map(async (pauseMs) => {
      for (; !signal.signal.aborted; attempts++) {
        await pause(pauseMs);
        const outcome = await TwoLocks.tryAcquire(files, stopSignal);
        if (!outcome.held) continue;
        stolen += 1;
        await outcome.release();
      }
    });
    for (let count = 0; count < renewals; count++) {
      const before = performance.now();
      await locks.renew(stopSignal);
      if (locks.refusedAt > before) refusals += 1;
      slowestMs = Math.max(slowestMs, performance.now() - before);
      await pause(10);
    }
    signal.abort();
    await Promise.all(contenders);
    await locks.release();
    // Proves that both competed for the locks.
    expect(refusals).toBeGreaterThan(renewals / 50);
    expect(attempts).toBeGreaterThan(renewals);
    expect({ stolen }).toEqual({ stolen: 0 });
    process.stdout.write(
      `${attempts} attempts against ${renewals} renewals: ${refusals} met, slowest ${slowestMs.toFixed(0)} ms\n`,
    );
  });
});
