import { setImmediate } from 'node:timers/promises';

/** Lets timers and signals run between two pieces of synchronous work. */
export async function yieldToEvents(stop: AbortSignal): Promise<void> {
  await setImmediate();
  stop.throwIfAborted();
}
