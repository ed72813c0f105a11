import { setTimeout as pause } from 'node:timers/promises';

/** Waits for a condition. The limit only finds what hangs: a test of a deadline asserts its own. */
export async function eventually(
  check: () => boolean | Promise<boolean>,
  what: string,
): Promise<void> {
  for (const until = performance.now() + 110_000; performance.now() < until; ) {
    if (await check()) return;
    await pause(20);
  }
  throw new Error(`never came: ${what}`);
}
