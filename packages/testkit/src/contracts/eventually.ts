import type { Clock } from '@krillmanager/core';

const timeoutMs = 40_000;
const everyMs = 200;

/** @throws Error if the condition does not hold within 40 s of the clock's time. */
export async function eventually(clock: Clock, holds: () => Promise<boolean>): Promise<void> {
  const deadline = clock.now() + timeoutMs;
  while (!(await holds())) {
    if (clock.now() >= deadline) throw new Error(`not within ${timeoutMs / 1000} s: ${holds}`);
    await clock.sleep(everyMs);
  }
}
