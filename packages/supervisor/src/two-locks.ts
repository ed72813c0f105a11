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

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { renewalOverdueMs, retryEveryMs } from './policy.ts';

type Pair<T> = readonly [T, T];

export class TwoLocks {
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

  /** Monotonic time of the last attempt that was refused; 0 if none was. */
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
    if (this.#released) void this.#releaseOne(index);
  }

  #track(index: 0 | 1, lock: HeldLock): void {
    this.#locks[index] = lock;
    void lock.lost.then(() => {
      if (this.#locks[index] === lock) this.#reportLoss();
    });
  }

  async #releaseOne(index: 0 | 1): Promise<void> {
    const lock = this.#locks[index];
    this.#locks[index] = null;
    await lock?.release();
  }
}

export interface HeldLock {
  readonly held: true;
  /** Resolves when the holding process has ended, for whatever reason. The lock is then free. */
  readonly lost: Promise<void>;
  /** Lets the holder exit. Resolves when the lock is free, which a hung volume can delay. */
  release(): Promise<void>;
}

export interface NotHeld {
  readonly held: false;
  readonly why: 'taken' | 'unreachable';
  /** The message of flock(1) about a file that cannot be reached. */
  readonly detail: string;
}

/** A distinct exit code, so that no other failure looks like a taken lock. */
const takenExitCode = 75;

/**
 * Tries once to take the lock. flock(1) opens the file again, so it asks every brick, even one that
 * restarted and lost its locks. It then becomes cat(1), whose output shows that the lock is held.
 * cat(1) ends when its standard input closes, which also happens if this process is killed.
 * @param signal if aborted, the attempt is given up, and a lock that it still gets is released
 */
export async function tryLock(file: string, signal: AbortSignal): Promise<HeldLock | NotHeld> {
  const child = startHolder(file);
  const exit = awaitExit(child);
  const lost = exit.then(() => undefined);
  // The holder is never killed. If it dies during a request, it can block the volume's client for
  // ever (docs/adr/0003). It ends when its input closes, once its request was answered.
  const release = () => {
    child.stdin.end();
    return lost;
  };
  const { promise: outcome, resolve } = Promise.withResolvers<HeldLock | NotHeld>();
  const giveUp = () => {
    void release();
    resolve({ held: false, why: 'unreachable', detail: 'no answer in time' });
  };
  child.stdout.once('data', () => resolve({ held: true, lost, release }));
  void exit.then(resolve);
  if (signal.aborted) giveUp();
  signal.addEventListener('abort', giveUp, { once: true });
  return outcome.finally(() => signal.removeEventListener('abort', giveUp));
}

function startHolder(file: string): ChildProcessWithoutNullStreams {
  const options = ['--nonblock', '--no-fork', `--conflict-exit-code=${takenExitCode}`];
  const child = spawn('flock', [...options, file, 'cat'], {
    // Its working directory is never on the volume. It is outside this process group, so that
    // signals to the group do not reach it.
    cwd: '/',
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  child.stdin.on('error', () => undefined);
  child.stdin.write('held\n');
  return child;
}

function awaitExit(child: ChildProcessWithoutNullStreams): Promise<NotHeld> {
  let stderr = '';
  child.stderr.on('data', (chunk: Buffer) => {
    stderr += chunk.toString('utf8');
  });
  const { promise, resolve } = Promise.withResolvers<NotHeld>();
  const end = (why: NotHeld['why'], message: string) =>
    resolve({ held: false, why, detail: message.trim() });
  child.once('error', (error) => end('unreachable', error.message));
  // At 'exit', its message may not have been read yet.
  child.once('close', (code) => end(code === takenExitCode ? 'taken' : 'unreachable', stderr));
  return promise;
}
