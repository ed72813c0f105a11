import { allRoles, dayMs, hourMs, isFresh, minuteMs, paths } from '@krillmanager/core';
import { remoteAdvice } from '@krillmanager/host';
import { failsAs, type NodeView, type Task, type TaskPorts } from '@krillmanager/tasks';
import { uploadLogsJob } from './jobs.ts';
import type { logRotation } from './log-rotation.ts';
import type { RequestCounts } from './request-counts.ts';
import { loadLastUpload } from './upload/last-upload.ts';

export interface LogTaskPorts extends TaskPorts {
  readonly logs: {
    readonly rotate: ReturnType<typeof logRotation>;
    readonly requests: RequestCounts;
  };
}

export const rotateLogs = (ports: LogTaskPorts): Task => ({
  name: 'log-rotation',
  roles: allRoles,
  everyMs: 0,
  run: async ({ localState: { settings }, containers }) => {
    if (settings !== null && containers !== null) await ports.logs.rotate(settings.log, containers);
  },
  explain: failsAs(
    'logs-not-rotated',
    `the access logs in ${paths.accessLogs} are not rotated: `,
    'remove the cause before the logs fill the disk',
  ),
});

/** The agent's tick comes every 10 s, and no line waits longer than 10 minutes. */
const copyEveryMs = 9 * minuteMs;
/** A store may be unreachable for a while. Nothing is lost meanwhile. */
const graceMs = hourMs;

/** Copies logs to `log.remote`. A new remote is tried at once, so the operator sees whether it works. */
export function copyLogs({ jobs, clock, local }: LogTaskPorts): Task {
  let lastUpload: Awaited<ReturnType<typeof loadLastUpload>>;
  const remoteOf = ({ localState }: NodeView): string => localState.settings?.log.remote ?? '';
  return {
    name: 'log-upload',
    roles: allRoles,
    everyMs: copyEveryMs,
    timeoutMs: dayMs,
    isNeeded: (view) => remoteOf(view) !== '',
    dependsOn: remoteOf,
    retryMs: copyEveryMs,
    run: async (view) => {
      const remote = remoteOf(view);
      lastUpload ??= await loadLastUpload(local);
      const whyHere = (await jobs.run(uploadLogsJob, undefined))?.whyHere;
      lastUpload = { remote, atMs: clock.now() };
      return { notes: whyHere ? [`logs in ${remote} are not off site: ${whyHere}`] : [] };
    },
    explain: (failure, view) => {
      const remote = remoteOf(view);
      if (remote === lastUpload?.remote && isFresh(clock.now() - lastUpload.atMs, graceMs))
        return {};
      const remedy = remoteAdvice(failure.error, remote);
      return failsAs('logs-not-copied', `logs are not copied to ${remote}: `, remedy)(failure);
    },
  };
}

/** Reads new lines of the access logs for the metrics, before a rotation removes them. */
export const countRequests = ({ logs: { requests } }: LogTaskPorts): Task => ({
  name: 'request-counts',
  roles: allRoles,
  everyMs: 0,
  timeoutMs: hourMs,
  run: async () => void (await requests.poll()),
});
