/**
 * Takes one flock(2) lock on the shared GlusterFS volume. A child process, the holder, holds it, so
 * that a hung volume never blocks this process.
 */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';

export interface HeldLock {
  readonly held: true;
  /** Resolves when the holding process has exited, for whatever reason. The lock is then free. */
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
  // The write fails if flock(1) has already exited. `awaitExit` reports the reason.
  child.stdin.on('error', () => undefined);
  // cat(1) echoes this line once the lock is held.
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
