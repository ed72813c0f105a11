import { setTimeout as pause } from 'node:timers/promises';
import { isNativeError } from 'node:util/types';

/**
 * Waits for a condition. The default limit only finds what hangs: a test of a deadline has its own.
 * @param what for the message if it never holds
 */
export async function waitUntil(
  holds: () => boolean | Promise<boolean>,
  what: string | (() => string) = String(holds),
  timeoutMs = 110_000,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const askedMs = performance.now();
    if (await holds()) return;
    const nowMs = performance.now();
    if (nowMs > deadline) {
      throw new Error(`not within ${timeoutMs} ms: ${typeof what === 'string' ? what : what()}`);
    }
    // A costly question, such as "status", must leave the processor to what it waits for.
    await pause(Math.min(20 + 3 * (nowMs - askedMs), 1500, deadline - nowMs));
  }
}

/**
 * Repeats a question, also after an error, until its answer satisfies the condition. Fails with the
 * last answer, as `told` shows it.
 */
export async function eventually<T>(
  ask: () => Promise<T>,
  satisfies: (answer: T) => boolean,
  timeoutMs: number,
  told: (answer: T) => string = JSON.stringify,
): Promise<T> {
  let answer!: T;
  await waitUntil(
    async () => {
      answer = await ask().catch((error: unknown) => error as T);
      // Errors of Node's own modules are no instances of the Error that tests see.
      return !isNativeError(answer) && satisfies(answer);
    },
    () => (isNativeError(answer) ? answer.message : told(answer)),
    timeoutMs,
  );
  return answer;
}
