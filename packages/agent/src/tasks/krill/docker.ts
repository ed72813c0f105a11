import { fault, membersOnly, minuteMs, specHash } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { isRunning, settingsOf } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** A command stores the settings first, and restarts Krill some steps later. */
const restartGraceMs = minuteMs;

const outdatedKrillFault = fault(
  'init-unfinished',
  'a command has stored new settings, and has not restarted Krill with them',
  'unless it still runs, run it again, or run "krillmanager restart krill" on a manager',
);

/** Swarm neither brings back a service that was removed, nor updates one. Only a command does. */
export function checkKrillService({ swarm, release, krillSpec, monotonicMs }: TaskPorts): Task {
  let outdatedSinceMs: number | null = null;
  return {
    name: 'krill-service',
    roles: membersOnly,
    runsOn: 'leader',
    // The fault must end with the command that repairs it.
    everyMs: () => (outdatedSinceMs === null ? 20_000 : 0),
    timeoutMs: 5 * minuteMs,
    isNeeded: isRunning,
    run: async (view) => {
      const service = (await swarm.services()).find(({ name }) => name === 'krill');
      const settings = settingsOf(view);
      const clusterId = view.localState.cluster?.id ?? '';
      // Another release has another specification.
      const isOutdated =
        service !== undefined &&
        settings.release === release() &&
        service.specHash !== specHash(krillSpec(clusterId, settings));
      outdatedSinceMs = isOutdated ? (outdatedSinceMs ?? monotonicMs()) : null;
      if (service === undefined) return { status: { lacksKrillService: true } };
      const isOverdue =
        outdatedSinceMs !== null && monotonicMs() - outdatedSinceMs >= restartGraceMs;
      return { faults: isOverdue ? [outdatedKrillFault] : [] };
    },
  };
}
