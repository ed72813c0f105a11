/*
 * A hint is a local file in which another program counts the changes of something on a shared file
 * system. While the count does not change, krillsync polls the shared file system rarely.
 *
 * Invariant: a hint only decides when to poll. A hint that is missing, empty or not renewed counts as a
 * change. A wrong hint delays a poll, by 15 s at most.
 */
import { readFileSync, statSync } from 'node:fs';
import { peerListFreshMs } from './limits.ts';

/** The names of the hints in the directory of `--poll-hints`. */
export const hintNames = {
  notification: 'notification-changes',
  barrier: 'barrier-changes',
} as const;

/** The longest time between two polls. */
const quietPollMs = 15_000;

/** A network file system may show the former state for this long. */
const settleMs = 2500;

/** @returns undefined if the file is missing, or its writer has stopped renewing it. */
export function readRenewed(file: string): string | undefined {
  try {
    const isFresh = Math.abs(Date.now() - statSync(file).mtimeMs) <= peerListFreshMs;
    return isFresh ? readFileSync(file, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}

export function readHint(file: string): number | undefined {
  const text = readRenewed(file)?.trim() ?? '';
  return /^[0-9]{1,15}$/.test(text) ? Number(text) : undefined;
}

/** Decides whether a poll is due. Times are monotonic milliseconds. */
export function hintedPolls() {
  let lastHint: { readonly hint: number | undefined; readonly sinceMs: number } | undefined;
  /** The last poll that has seen all changes up to its hint. */
  let settledPoll: { readonly hint: number; readonly atMs: number } | undefined;
  return {
    isDue: (hint: number | undefined, nowMs: number): boolean =>
      settledPoll === undefined ||
      settledPoll.hint !== hint ||
      nowMs - settledPoll.atMs >= quietPollMs,
    /** @param hasNews whether this poll has found a change */
    polled: (hint: number | undefined, atMs: number, hasNews = false): void => {
      if (lastHint === undefined || lastHint.hint !== hint) lastHint = { hint, sinceMs: atMs };
      // The hint announced exactly one change, and this poll found one. So the file system's cache is up to date.
      const hasSeenTheChange =
        hasNews && settledPoll !== undefined && hint === settledPoll.hint + 1;
      const isSettled =
        hasSeenTheChange || settledPoll?.hint === hint || atMs - lastHint.sinceMs >= settleMs;
      if (hint === undefined || (hasNews && !isSettled)) settledPoll = undefined;
      else if (isSettled) settledPoll = { hint, atMs };
    },
  };
}
