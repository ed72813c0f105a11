import { durationText, type Fault, fault } from '@krillmanager/core';
import type { Activity } from './krill-activity.ts';
import { busyFaultMs, busyHopelessMs, hangMs, silenceToldMs } from './policy.ts';

/** What follows from a Krill's silence. */
export interface Verdict {
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
  /** It has answered before, and works now. Docker's health check must not end it. */
  readonly isBusy?: boolean;
  /** Why it has to be replaced. */
  readonly hangs?: string;
}

export const nothingToTell: Verdict = { faults: [], notes: [] };

/**
 * Tells a Krill that hangs from one that works. One large call keeps Krill from answering any other.
 * But its timers stop together with its sockets, so no thread of a hanging Krill ever runs.
 *
 * It counts looks, and reads no clock. So a pause of the whole server does not count as a hang.
 * @param hasHsm an HSM may take minutes for one key, and Krill sleeps meanwhile
 * @returns a function for each look. It gets null if Krill has answered since the last one
 */
export function silenceJudge(everyMs: number, hasHsm: boolean) {
  let hasAnswered = false;
  let [silentMs, stillMs] = [0, 0];
  let lastSwitches: number | undefined;

  return (activity: Activity | null): Verdict => {
    if (activity === null) {
      hasAnswered = true;
      [silentMs, stillMs, lastSwitches] = [0, 0, undefined];
      return nothingToTell;
    }
    const { state, switches } = activity;
    const works = state === 'running' || switches !== (lastSwitches ?? switches);
    // A new Krill would wait for the same storage or HSM.
    const waits = state === 'storage' || (state === 'asleep' && hasHsm);
    lastSwitches = switches;
    silentMs += everyMs;
    stillMs = works || waits ? 0 : stillMs + everyMs;
    const silent = `Krill has not answered for ${durationText(silentMs)}`;
    if (stillMs >= hangMs) return hanging(`it did nothing for ${durationText(hangMs)}`, silent);
    // A start has its own report, and may take any time.
    if (!hasAnswered || silentMs < silenceToldMs) return nothingToTell;
    if (works) return busy(silentMs, silent);
    return { faults: [fault('krill-silent', ...idle(silent, state, hasHsm))], notes: [] };
  };
}

const seeLog = 'see "krillmanager logs krill"';

const hanging = (because: string, silent: string): Verdict => ({
  faults: [fault('krill-silent', `${silent}, and was killed`, `if it stays so, ${seeLog}`)],
  notes: [],
  hangs: because,
});

function busy(silentMs: number, silent: string): Verdict {
  if (silentMs >= busyHopelessMs)
    return hanging(`it was busy for ${durationText(busyHopelessMs)} without an answer`, silent);
  const what = `${silent}, because it is busy`;
  if (silentMs < busyFaultMs) return { faults: [], notes: [what], isBusy: true };
  const todo =
    'wait if it got a call with thousands of ROAs. Otherwise run "krillmanager restart krill"';
  return { faults: [fault('krill-silent', what, todo)], notes: [], isBusy: true };
}

function idle(silent: string, state: Activity['state'], hasHsm: boolean): [string, string] {
  if (state === 'storage')
    return [`${silent}, because it waits for the volume`, 'see the disks and links of all nodes'];
  if (state === 'asleep' && hasHsm)
    return [`${silent}, and may be waiting for its HSM`, `see the HSM, and ${seeLog}`];
  return [`${silent}, and does nothing`, `wait: it is replaced after ${durationText(hangMs)}`];
}
