import { setTimeout as pause } from 'node:timers/promises';

/**
 * The work's result, unless the signal aborts first; then this throws its reason. Work that waits
 * for the volume cannot be ended, so it continues without a reader.
 */
export async function unlessAborted<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = () => reject(signal.reason);
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort, { once: true });
  return Promise.race([work, aborted]).finally(() => signal.removeEventListener('abort', abort));
}

/** Aborts after this many milliseconds, with this reason. It does not keep the process alive. */
export function abortAfter(ms: number, because: string): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new Error(because)), ms).unref();
  return controller.signal;
}

/** Repeats a look, with pauses, until the signal aborts. Never rejects. */
export async function repeat(signal: AbortSignal, everyMs: number, work: () => Promise<void>) {
  while (!signal.aborted) {
    await unlessAborted(signal, work()).catch(() => undefined);
    await pause(everyMs, undefined, { signal }).catch(() => undefined);
  }
}
