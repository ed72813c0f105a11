/** Polls a condition until it holds or a timeout passes. */

import type { Clock } from './clock.ts';
import { exitCodes, messageOf, UserError } from './user-error.ts';

export interface WaitOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Completes "waited 60 s for …". */
  readonly what: string;
  readonly hint?: string;
  /** The polling interval. Default: 250 ms at first, and up to 2 s in a long wait. */
  readonly everyMs?: number;
  /** Lets `everyMs` grow up to this value in a long wait. */
  readonly longestPauseMs?: number;
  /** If given, errors of the condition go here and count as "not yet". Otherwise they are thrown. */
  readonly failing?: (why: string) => void;
  /** Returns a value that changes with progress. Each change restarts the timeout. */
  readonly progress?: () => unknown;
}

/**
 * Polls until the condition is true.
 * @throws UserError (`notConverged`) after the timeout, with the error of the last poll, if any
 */
export async function until(
  condition: () => Promise<boolean>,
  options: WaitOptions,
): Promise<void> {
  const { clock, timeoutMs, progress } = options;
  const startedAtMs = clock.now();
  let progressAtMs = startedAtMs;
  let lastProgress = progress?.();
  for (;;) {
    const result = await evaluate(condition, options);
    if (result === true) return;
    const currentProgress = progress?.();
    if (currentProgress !== lastProgress) progressAtMs = clock.now();
    lastProgress = currentProgress;
    if (clock.now() >= progressAtMs + timeoutMs) throw timeoutError(options, result);
    await clock.sleep(pollIntervalMs(options, clock.now() - startedAtMs));
  }
}

/**
 * Polling takes CPU from the awaited work, above all from a GlusterFS heal. So the interval grows
 * to a tenth of the time waited so far, in steps of 250 ms.
 */
function pollIntervalMs({ everyMs, longestPauseMs }: WaitOptions, waitedMs: number): number {
  const stepMs = 250;
  const minMs = everyMs ?? stepMs;
  const maxMs = longestPauseMs ?? everyMs ?? 2000;
  const tenthMs = stepMs * Math.floor(waitedMs / 10 / stepMs);
  return Math.max(minMs, Math.min(tenthMs, maxMs));
}

/** A best-effort wait: it ignores errors of the condition, and just returns after the timeout. */
export async function waitAWhile(
  condition: () => Promise<boolean>,
  { clock, timeoutMs, everyMs = 1000 }: Pick<WaitOptions, 'clock' | 'timeoutMs' | 'everyMs'>,
): Promise<void> {
  const deadline = clock.now() + timeoutMs;
  while (!(await condition().catch(() => false)) && clock.now() < deadline)
    await clock.sleep(everyMs);
}

/** Returns the result of the condition, or its error if `failing` is given. */
async function evaluate(condition: () => Promise<boolean>, { failing }: WaitOptions) {
  try {
    return await condition();
  } catch (cause) {
    if (failing === undefined) throw cause;
    failing(messageOf(cause));
    return { cause };
  }
}

function timeoutError(options: WaitOptions, lastResult: false | { cause: unknown }): UserError {
  const { timeoutMs, what, hint, progress } = options;
  const outcome = progress === undefined ? 'without success' : 'without any progress';
  const message = `waited ${Math.round(timeoutMs / 1000)} s for ${what}, ${outcome}`;
  const details = {
    hint: hint ?? 'run the same command again: it continues from here',
    exitCode: exitCodes.notConverged,
  } as const;
  if (lastResult === false) return new UserError(message, details);
  return new UserError(`${message}: ${messageOf(lastResult.cause)}`, { ...details, ...lastResult });
}

/** Wraps `report`, so that it skips undefined and repetitions of the last line. */
export function onChange(report: (line: string) => void): (line: string | undefined) => void {
  let lastLine: string | undefined;
  return (line) => {
    if (line !== undefined && line !== lastLine) report(line);
    lastLine = line ?? lastLine;
  };
}
