/**
 * The mutual exclusion that allows only one Krill in the cluster: flock(2) on two files of the
 * shared GlusterFS volume.
 *
 * One lock is not enough. A brick (a replica of the volume) forgets its locks when it restarts, so
 * after a rolling restart a second process could get the lock. The owner must therefore renew it:
 * release it and take it again. The second lock covers that gap.
 * - The owner has both locks, and renews them in turn.
 * - A contender is another process that tries to become the owner.
 * - A holder is a child process that holds one lock, so that a hung volume never blocks this
 *   process.
 *
 * Invariant: the owner never releases both locks during a renewal, and a contender needs both.
 */

import { setTimeout as pause } from 'node:timers/promises';
import { type HeldLock, type NotHeld, tryLock } from './lock-holder.ts';
import { renewalOverdueMs, retryEveryMs } from './timing.ts';

type Pair<T> = readonly [T, T];

export class TwoLocks {
  /** Tells this from `NotHeld` in the result of `tryAcquire`. */
  readonly held = true;
  /** Resolves if a holder exits unexpectedly. One lock is then free. */
  readonly lost: Promise<void>;
  readonly #files: Pair<string>;
  /** Null while a lock is being renewed, and after both are released. */
  readonly #locks: [HeldLock | null, HeldLock | null];
  readonly #reportLoss: () => void;
  #renewedAt: number;
  #refusedAt = 0;
  #nextIndex: 0 | 1 = 0;
  #released = false;

  private constructor(files: Pair<string>, locks: Pair<HeldLock>, renewedAt: number) {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.lost = promise;
    this.#reportLoss = resolve;
    this.#files = files;
    this.#locks = [null, null];
    this.#renewedAt = renewedAt;
    this.#track(0, locks[0]);
    this.#track(1, locks[1]);
  }

  /** Takes both locks or neither. It does not wait for a lock that is taken. */
  static async tryAcquire(files: Pair<string>, signal: AbortSignal): Promise<TwoLocks | NotHeld> {
    const startedAt = performance.now();
    const first = await tryLock(files[0], signal);
    if (!first.held) return first;
    const second = await tryLock(files[1], signal);
    // If the second lock took long, the first may have been lost to another owner meanwhile.
    const isLate = performance.now() - startedAt > renewalOverdueMs;
    if (second.held && !isLate) return new TwoLocks(files, [first, second], startedAt);
    await Promise.all([first.release(), second.held ? second.release() : null]);
    return second.held
      ? { held: false, why: 'unreachable', detail: 'the answer was late' }
      : second;
  }

  /** Monotonic time in milliseconds. The bricks confirmed a lock at this time or later. */
  get renewedAt(): number {
    return this.#renewedAt;
  }

  /** Monotonic time of the last renewal attempt that failed, for any reason; 0 if none has. */
  get refusedAt(): number {
    return this.#refusedAt;
  }

  /**
   * Releases the lock whose turn it is, and takes it again. A contender may hold it for a moment,
   * until it fails at the other lock. So this repeats until it succeeds or is aborted.
   */
  async renew(signal: AbortSignal): Promise<void> {
    const index = this.#nextIndex;
    this.#nextIndex = index === 0 ? 1 : 0;
    await this.#releaseOne(index);
    while (!signal.aborted && !this.#released) {
      const startedAt = performance.now();
      const attempt = await tryLock(this.#files[index], signal);
      if (attempt.held) return this.#recordRenewal(index, attempt, startedAt);
      this.#refusedAt = performance.now();
      await pause(retryEveryMs);
    }
  }

  /** Releases both locks. Resolves when they are free, which a stuck volume can delay. */
  async release(): Promise<void> {
    this.#released = true;
    await Promise.all([this.#releaseOne(0), this.#releaseOne(1)]);
  }

  #recordRenewal(index: 0 | 1, lock: HeldLock, startedAt: number): void {
    this.#track(index, lock);
    this.#renewedAt = startedAt;
    // `release` may have been called while this lock was being taken.
    if (this.#released) void this.#releaseOne(index);
  }

  #track(index: 0 | 1, lock: HeldLock): void {
    this.#locks[index] = lock;
    void lock.lost.then(() => {
      // A deliberate release clears the entry before the holder exits.
      const isUnexpected = this.#locks[index] === lock;
      if (isUnexpected) this.#reportLoss();
    });
  }

  async #releaseOne(index: 0 | 1): Promise<void> {
    const lock = this.#locks[index];
    this.#locks[index] = null;
    await lock?.release();
  }
}
