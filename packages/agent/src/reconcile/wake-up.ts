import type { Clock } from '@krillmanager/core';

/** The minimum pause between ticks (rounds of the agent's loop), however many requests arrive. */
const minPauseMs = 250;
/** Slow ticks raise that minimum up to this value, so that the agent does not load a busy server. */
const minPauseWhenBusyMs = 1500;
/** A pause of four times the tick keeps the loop idle for 80 % of the time. */
const pauseToTickRatio = 4;

/** Ends the pause of the agent's loop when a request arrives, so that the caller waits less. */
export class WakeUp {
  readonly #onRequest: () => void;
  #isRequested = false;
  #wake: (() => void) | null = null;

  constructor(onRequest: () => void = () => undefined) {
    this.#onRequest = onRequest;
  }

  /** Call it when a request arrives. */
  request(): void {
    this.#onRequest();
    this.#isRequested = true;
    this.#wake?.();
  }

  /**
   * Sleeps for this many milliseconds, or less if a request arrives.
   * @param tickMs how long the last tick took
   */
  async pause(ms: number, clock: Clock, tickMs = 0): Promise<void> {
    const busyPauseMs = Math.min(pauseToTickRatio * tickMs, minPauseWhenBusyMs);
    const minMs = Math.min(ms, Math.max(minPauseMs, busyPauseMs));
    await clock.sleep(minMs);
    if (ms > minMs && !this.#isRequested) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#wake = resolve;
      await Promise.race([clock.sleep(ms - minMs), promise]);
      this.#wake = null;
    }
    this.#isRequested = false;
  }
}
