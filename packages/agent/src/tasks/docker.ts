import { allRoles, dockerFaults, membersOnly, minuteMs } from '@krillmanager/core';
import type { Task } from '@krillmanager/tasks';
import { hasSettings, isRunning } from '@krillmanager/tasks';
import { dockerSetup } from '../machine/node-facts.ts';
import type { TaskPorts } from './task-ports.ts';

/** Makes the checks of `init` again, because an operator may change Docker at any time. */
export function checkDocker(ports: Pick<TaskPorts, 'containers' | 'local'>): Task {
  let isFaulty = false;
  return {
    name: 'docker',
    roles: allRoles,
    everyMs: () => (isFaulty ? 5000 : minuteMs),
    deadlineMs: 5 * minuteMs,
    isNeeded: hasSettings,
    // A restart of dockerd shows in its containers.
    dependsOn: ({ containers }) => String(containers?.length),
    run: async ({ role }) => {
      const faults = dockerFaults('this server', await dockerSetup(ports), role);
      isFaulty = faults.length > 0;
      return { faults };
    },
  };
}

/** Swarm never brings back a service that was removed, so `status` must not advise to wait. */
export const checkKrillService = ({ swarm }: Pick<TaskPorts, 'swarm'>): Task => ({
  name: 'krill-service',
  roles: membersOnly,
  runsOn: 'leader',
  everyMs: 20_000,
  deadlineMs: 5 * minuteMs,
  isNeeded: isRunning,
  run: async () => {
    const exists = (await swarm.services()).some(({ name }) => name === 'krill');
    return exists ? {} : { status: { lacksKrillService: true } };
  },
});
