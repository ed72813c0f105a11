/**
 * Decides whether a Krill that does not answer its health check (a silent one) is hung or only
 * busy. One large API call blocks all others, so silence alone proves nothing. The kernel's thread
 * statistics do:
 * - Busy: a thread is running, or the count of context switches has changed.
 * - Waiting: it is blocked on storage, or perhaps on an HSM.
 * - Hung: neither, for `hangMs`. Krill's timers stop together with its sockets, so no thread runs
 *   at all.
 *
 * Invariant: the supervisor kills a hung Krill, and a busy one after `maxBusyMs` of silence. It
 * leaves a waiting one to Docker, which kills it once its health check has failed often enough.
 * A Krill that is still starting is killed only if it is hung.
 *
 * Time is counted in samples and not by a clock, so a pause of the whole server is not taken for a
 * hang.
 */

import { durationText, type Fault, fault } from '@krillmanager/core';
import { busyFaultMs, hangMs, maxBusyMs, reportSilenceAfterMs } from '../policy.ts';
import type { Activity } from './krill-activity.ts';

export interface Verdict {
  readonly faults: readonly Fault[];
  readonly notes: readonly string[];
  /** Krill is silent but working, so Docker's health check must not kill it. */
  readonly isBusy?: boolean;
  /** Set if Krill must be killed and replaced. */
  readonly killReason?: string;
}

export const nothingToReport: Verdict = { faults: [], notes: [] };

/**
 * @param everyMs the time between two samples
 * @param hasHsm an HSM may take minutes for one key, and Krill sleeps meanwhile
 * @returns a function to call with each sample, or with null if Krill has answered since the last
 *   one
 */
export function hangDetector(everyMs: number, hasHsm: boolean) {
  let hasAnswered = false;
  let silentMs = 0;
  let inactiveMs = 0;
  let lastSwitches: number | undefined;

  return (activity: Activity | null): Verdict => {
    if (activity === null) {
      hasAnswered = true;
      silentMs = 0;
      inactiveMs = 0;
      lastSwitches = undefined;
      return nothingToReport;
    }
    const { state, switches } = activity;
    const hasSwitched = lastSwitches !== undefined && switches !== lastSwitches;
    const isWorking = state === 'running' || hasSwitched;
    // A new Krill would wait for the same storage or HSM.
    const isWaitingForIo = state === 'storage' || (state === 'asleep' && hasHsm);
    lastSwitches = switches;
    silentMs += everyMs;
    inactiveMs = isWorking || isWaitingForIo ? 0 : inactiveMs + everyMs;
    const silenceText = `Krill has not answered for ${durationText(silentMs)}`;
    if (inactiveMs >= hangMs)
      return hungVerdict(`it did nothing for ${durationText(hangMs)}`, silenceText);
    // A Krill that has never answered is still starting. That may take long, and is reported
    // elsewhere.
    if (!hasAnswered || silentMs < reportSilenceAfterMs) return nothingToReport;
    if (isWorking) return busyVerdict(silentMs, silenceText);
    const [what, remedy] = describeIdle(state, hasHsm);
    return { faults: [fault('krill-silent', `${silenceText}, ${what}`, remedy)], notes: [] };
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
  const remedy =
    'wait if it got a call with thousands of ROAs. Otherwise run "krillmanager restart krill"';
  return { faults: [fault('krill-silent', what, remedy)], notes: [], isBusy: true };
}

function describeIdle(state: Activity['state'], hasHsm: boolean): [what: string, remedy: string] {
  if (state === 'storage')
    return ['because it waits for the volume', 'see the disks and links of all nodes'];
  if (state === 'asleep' && hasHsm)
    return ['and may be waiting for its HSM', `see the HSM, and ${seeLog}`];
  return ['and does nothing', `wait: it is replaced after ${durationText(hangMs)}`];
}
