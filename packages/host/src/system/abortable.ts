import { setTimeout as pause } from 'node:timers/promises';

/**
 * Returns the work's result, or throws the signal's reason if it aborts first. The work itself
 * continues, because a call that is blocked on the volume cannot be cancelled.
 */
export async function unlessAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = () => reject(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort, { once: true });
  return Promise.race([work, aborted]).finally(() => signal.removeEventListener('abort', abort));
}

/** Aborts after this many milliseconds, with this reason. The timer does not keep the process alive. */
export function abortAfter(ms: number, because: string): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new Error(because)), ms).unref();
  return controller.signal;
}

/** Repeats the work, with pauses, until the signal aborts. It ignores the work's errors. */
export async function repeat(signal: AbortSignal, everyMs: number, work: () => Promise<void>) {
  while (!signal.aborted) {
    await unlessAborted(signal, work()).catch(() => undefined);
    await pause(everyMs, undefined, { signal }).catch(() => undefined);
  }
}
