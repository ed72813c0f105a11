import { allRoles, minuteMs } from '@krillmanager/core';
import { backOff, hasSettings, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/**
 * Starts a Docker that has failed. systemd gives up after three starts in a minute, and dockerd exits
 * at once while it has no route to the Swarm's managers. A Docker that was stopped stays stopped.
 */
export function restartDocker({ actions, docker }: TaskPorts): Task {
  const everyMs = backOff(10_000, 10 * minuteMs);
  return {
    name: 'docker-unit',
    roles: allRoles,
    everyMs,
    retryMs: everyMs,
    timeoutMs: 10 * minuteMs,
    isNeeded: (view) =>
      hasSettings(view) && view.containers === null && actions.permits('docker-restart'),
    // Retry at once, without the back-off, when this server's addresses change.
    dependsOn: ({ addresses }) => addresses.join(),
    run: async () => {
      // The task "swarm-state" repairs a crash on the Raft log.
      if (!(await docker.unit.hasFailed()) || (await docker.raftState.hasCrashed())) return;
      actions.record('docker-restart', 'starting Docker again: it has failed');
      await docker.unit.start();
    },
    // `status` reports `docker-down` already.
    explain: () => ({}),
  };
}
