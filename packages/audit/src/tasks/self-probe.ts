import { allRoles, fault, minuteMs, notificationName } from '@krillmanager/core';
import {
  failsAfter,
  isRunning as isMeantToServe,
  staggeredProbeMs,
  type Task,
} from '@krillmanager/tasks';
import type { RrdpResult } from '../follow/follow-rrdp.ts';
import { probeSelfJob } from '../jobs.ts';
import type { AuditTaskPorts } from './ports.ts';

/** The probe is skipped during these faults. It would only duplicate them, and clear later than they do. */
const rootCauseCodes = ['nginx-fails', 'rsyncd-fails', 'rsyncd-full', 'rsync-behind', 'disk-full'];

/** A shorter failure is not reported: a service may be restarting, or rsync catching up with RRDP. */
const graceMs = 2 * minuteMs;

class NotServed extends Error {
  readonly remedy: string;

  constructor(problem: string, remedy: string) {
    super(problem);
    this.remedy = remedy;
  }
}

/**
 * The agent's task that fetches from its own node over RRDP and rsync, as a relying party does. The
 * load balancers' check `/ready` ignores the result, because one cause would take out all nodes at
 * once.
 */
export function checkServing({ jobs, served, state }: AuditTaskPorts): Task {
  /** Consecutive failures of deltas. A single one is not reported: a reboot can cause it. */
  let deltaFailures = 0;
  let lastDeltaProblem: string | null = null;
  return {
    name: 'self-probe',
    roles: allRoles,
    firstAfterMs: (_runs, view) => staggeredProbeMs(view),
    everyMs: 5 * minuteMs,
    retryMs: minuteMs,
    timeoutMs: 25 * minuteMs,
    isNeeded: async ({ localState, containers }) =>
      isMeantToServe({ localState }) &&
      // With a third party's repository, there is no rsyncd.
      ['nginx', 'rsyncd'].every((name) =>
        containers?.some((container) => container.name === name && container.running),
      ) &&
      !state.nodeFaults.some(({ code }) => rootCauseCodes.includes(code)) &&
      (await served.rrdp(notificationName(localState.settings))) !== null,
    run: async () => {
      const { problem, problemCode, deltaProblem } = await jobs.run(probeSelfJob, undefined);
      const hasTriedDeltas = deltaProblem !== undefined;
      if (hasTriedDeltas) {
        deltaFailures = deltaProblem === null ? 0 : deltaFailures + 1;
        lastDeltaProblem = deltaProblem;
      }
      if (problem !== null) throw new NotServed(problem, remedyFor(problemCode));
      if (deltaFailures < 2) return {};
      return {
        notes: [`deltas fail, so validators fetch the whole snapshot: ${lastDeltaProblem}`],
      };
    },
    explain: (failure) => {
      const { error, forMs: failingForMs, times: failureCount } = failure;
      if (failureCount < 3 || failingForMs < graceMs) return {};
      // Any other error is reported as a fault of the probe itself.
      if (!(error instanceof NotServed)) return failsAfter(graceMs, 'self-probe')(failure);
      const what = `clients do not get what is published: ${error.message}`;
      return { faults: [fault('not-served', what, error.remedy)] };
    },
  };
}

function remedyFor(code: RrdpResult['problemCode']): string {
  const configurationHint = 'check your lines in nginx.http, nginx.server and rsync.extra';
  if (code === 'other-serial')
    return `${configurationHint}. If the serial has gone back, run "krillmanager reissue"`;
  return code === 'content-refused'
    ? `if it refuses an object, have its publisher withdraw that. Otherwise ${configurationHint}`
    : `${configurationHint}, and see "krillmanager logs nginx" or "krillmanager logs rsyncd"`;
}
