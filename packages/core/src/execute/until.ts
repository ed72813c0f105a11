import { exitCodes, messageOf, UserError } from '../model/user-error.ts';
import type { Clock } from '../ports/ports.ts';

export interface WaitOptions {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** Completes "waited 60 s for …". */
  readonly what: string;
  readonly hint?: string;
  /** Default: 250 ms at first, and up to 2 s in a long wait. */
  readonly everyMs?: number;
  /** How far a given pause grows in a long wait. Default: not at all. */
  readonly longestPauseMs?: number;
  /** Receives errors of a daemon that may be restarting. Without it, an error ends the wait. */
  readonly failing?: (why: string) => void;
  /** A value that shows progress. The time limit starts again with each change. */
  readonly progress?: () => unknown;
}

/**
 * Asks repeatedly until the answer is true.
 * @throws UserError with exit code 5 if the time limit passes; it contains the error of the last
 *   question, if that failed.
 */
export async function until(ask: () => Promise<boolean>, waitOptions: WaitOptions): Promise<void> {
  const { clock, timeoutMs, progress } = waitOptions;
  const beganMs = clock.now();
  let movedAtMs = beganMs;
  let last = progress?.();
  for (;;) {
    const answer = await answerTo(ask, waitOptions);
    if (answer === true) return;
    const now = progress?.();
    if (now !== last) movedAtMs = clock.now();
    last = now;
    if (clock.now() >= movedAtMs + timeoutMs) throw inVain(waitOptions, answer);
    await clock.sleep(pauseMs(waitOptions, clock.now() - beganMs));
  }
}

/**
 * Questions cost the servers CPU that the awaited work needs, a heal most of all. So they come less
 * often in a long wait, which then ends a tenth later at most.
 */
const pauseMs = ({ everyMs, longestPauseMs = everyMs ?? 2000 }: WaitOptions, waitedMs: number) =>
  Math.max(everyMs ?? 250, Math.min(250 * Math.floor(waitedMs / 2500), longestPauseMs));

/** Waits as `until` does, but the time limit is no error. If the time is too short, the next request reports it. */
export async function waitAWhile(
  ask: () => Promise<boolean>,
  { clock, timeoutMs, everyMs = 1000 }: Pick<WaitOptions, 'clock' | 'timeoutMs' | 'everyMs'>,
): Promise<void> {
  const endMs = clock.now() + timeoutMs;
  while (!(await ask().catch(() => false)) && clock.now() < endMs) await clock.sleep(everyMs);
}

/** The answer, or the error if errors count as "not yet". */
async function answerTo(ask: () => Promise<boolean>, { failing }: WaitOptions) {
  try {
    return await ask();
  } catch (cause) {
    if (failing === undefined) throw cause;
    failing(messageOf(cause));
    return { cause };
  }
}

function inVain(waitOptions: WaitOptions, last: false | { cause: unknown }): UserError {
  const { timeoutMs, what, hint, progress } = waitOptions;
  const end = progress === undefined ? 'without success' : 'without any progress';
  const waited = `waited ${Math.round(timeoutMs / 1000)} s for ${what}, ${end}`;
  const rest = {
    hint: hint ?? 'run the same command again: it goes on from here',
    exitCode: exitCodes.notConverged,
  } as const;
  if (last === false) return new UserError(waited, rest);
  return new UserError(`${waited}: ${messageOf(last.cause)}`, { ...rest, ...last });
}

/** Passes a line on only if it differs from the last one. */
export function onChange(tell: (what: string) => void): (what: string | undefined) => void {
  let last: string | undefined;
  return (what) => {
    if (what !== undefined && what !== last) tell(what);
    last = what ?? last;
  };
}
