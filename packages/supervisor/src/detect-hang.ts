import { durationText, type Fault, fault } from '@krillmanager/core';
import type { Activity } from './krill-activity.ts';
import { busyFaultMs, hangMs, maxBusyMs, reportSilenceAfterMs } from './policy.ts';

/** What follows from a Krill's silence. */
export interface Verdict {
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
  /** It has answered before, and works now. Docker's health check must not end it. */
  readonly isBusy?: boolean;
  /** Why it has to be replaced. */
  readonly killReason?: string;
}

export const nothingToReport: Verdict = { faults: [], notes: [] };

/**
 * Tells a Krill that hangs from one that works. One large call keeps Krill from answering any other.
 * But its timers stop together with its sockets, so no thread of a hanging Krill ever runs.
 *
 * It counts looks, and reads no clock. So a pause of the whole server does not count as a hang.
 * @param hasHsm an HSM may take minutes for one key, and Krill sleeps meanwhile
 * @returns a function for each look. It gets null if Krill has answered since the last one
 */
export function hangDetector(everyMs: number, hasHsm: boolean) {
  let hasAnswered = false;
  let [silentMs, inactiveMs] = [0, 0];
  let lastSwitches: number | undefined;

  return (activity: Activity | null): Verdict => {
    if (activity === null) {
      hasAnswered = true;
      [silentMs, inactiveMs, lastSwitches] = [0, 0, undefined];
      return nothingToReport;
    }
    const { state, switches } = activity;
    const isWorking = state === 'running' || switches !== (lastSwitches ?? switches);
    // A new Krill would wait for the same storage or HSM.
    const isWaitingForIo = state === 'storage' || (state === 'asleep' && hasHsm);
    lastSwitches = switches;
    silentMs += everyMs;
    inactiveMs = isWorking || isWaitingForIo ? 0 : inactiveMs + everyMs;
    const silenceText = `Krill has not answered for ${durationText(silentMs)}`;
    if (inactiveMs >= hangMs)
      return hungVerdict(`it did nothing for ${durationText(hangMs)}`, silenceText);
    // A start has its own report, and may take any time.
    if (!hasAnswered || silentMs < reportSilenceAfterMs) return nothingToReport;
    if (isWorking) return busyVerdict(silentMs, silenceText);
    return {
      faults: [fault('krill-silent', ...describeIdle(silenceText, state, hasHsm))],
      notes: [],
    };
  };
}

const seeLog = 'see "krillmanager logs krill"';

const hungVerdict = (because: string, silenceText: string): Verdict => ({
  faults: [fault('krill-silent', `${silenceText}, and was killed`, `if it stays so, ${seeLog}`)],
  notes: [],
  killReason: because,
});

function busyVerdict(silentMs: number, silenceText: string): Verdict {
  if (silentMs >= maxBusyMs)
    return hungVerdict(`it was busy for ${durationText(maxBusyMs)} without an answer`, silenceText);
  const what = `${silenceText}, because it is busy`;
  if (silentMs < busyFaultMs) return { faults: [], notes: [what], isBusy: true };
  const todo =
    'wait if it got a call with thousands of ROAs. Otherwise run "krillmanager restart krill"';
  return { faults: [fault('krill-silent', what, todo)], notes: [], isBusy: true };
}

function describeIdle(
  silenceText: string,
  state: Activity['state'],
  hasHsm: boolean,
): [string, string] {
  if (state === 'storage')
    return [
      `${silenceText}, because it waits for the volume`,
      'see the disks and links of all nodes',
    ];
  if (state === 'asleep' && hasHsm)
    return [`${silenceText}, and may be waiting for its HSM`, `see the HSM, and ${seeLog}`];
  return [`${silenceText}, and does nothing`, `wait: it is replaced after ${durationText(hangMs)}`];
}
