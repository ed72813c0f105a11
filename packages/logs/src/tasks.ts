import type { View } from '@krillmanager/agent/reconcile/view';
import type { TaskPorts } from '@krillmanager/agent/tasks/task-ports';
import { allRoles, dayMs, hourMs, minuteMs, paths } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { failsAs } from '@krillmanager/tasks';

export const rotateLogs = (ports: Pick<TaskPorts, 'rotateLogs'>): Task => ({
  name: 'log-rotation',
  roles: allRoles,
  everyMs: 0,
  deadlineMs: 5 * minuteMs,
  run: async ({ memory: { settings }, containers }) => {
    if (settings !== null && containers !== null) await ports.rotateLogs(settings.log, containers);
  },
  explain: failsAs(
    'logs-not-rotated',
    `the access logs in ${paths.accessLogs} are not rotated: `,
    'remove the cause before the logs fill the disk',
  ),
});

/** The agent looks every 10 s, and no line waits longer than 10 minutes. */
const copyEveryMs = 9 * minuteMs;
/** A store may be away for a while. Nothing is lost meanwhile. */
const patienceMs = hourMs;

/** Copies logs to `log.remote`. A new remote is tried at once, so the operator sees whether it works. */
export function copyLogs({
  uploadLogs,
  monotonicMs,
}: Pick<TaskPorts, 'uploadLogs' | 'monotonicMs'>): Task {
  let done = { remote: '', atMs: 0 };
  const remoteOf = ({ memory }: View): string => memory.settings?.log.remote ?? '';
  return {
    name: 'log-upload',
    roles: allRoles,
    everyMs: copyEveryMs,
    deadlineMs: dayMs,
    isNeeded: (view) => remoteOf(view) !== '',
    dependsOn: remoteOf,
    retryMs: copyEveryMs,
    run: async (view) => {
      const failure = await uploadLogs();
      if (failure !== null) throw new Error(failure);
      done = { remote: remoteOf(view), atMs: monotonicMs() };
    },
    explain: (failure, view) => {
      const remote = remoteOf(view);
      if (remote === done.remote && monotonicMs() - done.atMs < patienceMs) return {};
      const todo = 'check the remote with "rclone lsd" on this node';
      return failsAs('logs-not-copied', `logs are not copied to ${remote}: `, todo)(failure);
    },
  };
}

/** Reads new lines of the access logs for the metrics, before a rotation removes them. */
export const countRequests = ({ requests }: Pick<TaskPorts, 'requests'>): Task => ({
  name: 'request-counts',
  roles: allRoles,
  everyMs: 0,
  deadlineMs: hourMs,
  run: async () => void (await requests.look()),
});
