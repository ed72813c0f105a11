// Reads the facts for core's list of server checks. Disks and ports have their own files.
import type { NodeFacts } from '@krillmanager/core';
import {
  allRoles,
  checkForStatus,
  membersOnly,
  minuteMs,
  paths,
  usualSettings,
} from '@krillmanager/core';
import type { NodeView, Task } from '@krillmanager/tasks';
import { hasSettings } from '@krillmanager/tasks';
import { dockerSetup } from '../machine/node-facts.ts';
import { findFormerResolvers, resolvConf } from '../machine/resolvers.ts';
import type { TaskPorts } from './task-ports.ts';

/** The faults and notes that follow from these facts. */
export const checkFacts = (
  { memory: { settings }, addresses }: NodeView,
  facts: Partial<NodeFacts>,
) =>
  checkForStatus({
    name: 'this server',
    facts,
    settings: settings ?? usualSettings,
    peers: settings?.nodes.filter((ip) => !addresses.includes(ip)) ?? [],
  });

/** dockerd starts several programs to report its setup. So it is asked rarely, and after a change. */
export function checkDocker(ports: Pick<TaskPorts, 'containers' | 'local' | 'routes'>): Task {
  let everyMs = 0;
  return {
    name: 'docker',
    roles: allRoles,
    everyMs: () => everyMs,
    timeoutMs: 5 * minuteMs,
    isNeeded: hasSettings,
    dependsOn: async ({ containers }) =>
      JSON.stringify([
        // A restart of dockerd shows in its containers.
        containers?.map(({ startedAtMs }) => startedAtMs),
        await ports.local.read(paths.dockerConfiguration).catch(() => null),
        await ports.local.read(resolvConf).catch(() => null),
      ]),
    run: async (view) => {
      const setup = await dockerSetup(ports);
      const root = setup.docker?.rootDir;
      const formerResolvers = root ? await findFormerResolvers(ports, root, view.role) : [];
      const findings = checkFacts(view, {
        ...setup,
        formerResolvers,
        routes: await ports.routes(),
      });
      if (findings.faults.length > 0) everyMs = 5000;
      else everyMs = findings.notes.length > 0 || !root ? 30_000 : 5 * minuteMs;
      return findings;
    },
  };
}

export const checkSwarmLock = (ports: Pick<TaskPorts, 'swarm'>): Task => ({
  name: 'swarm-lock',
  roles: membersOnly,
  everyMs: 5000,
  timeoutMs: 5 * minuteMs,
  isNeeded: hasSettings,
  dependsOn: ({ swarm }) => String(swarm?.state),
  run: async (view) => {
    const { swarm } = view;
    if (swarm === null) return {};
    return checkFacts(view, {
      swarm,
      hasAutolock: swarm.leader && (await ports.swarm.hasAutolock()),
    });
  },
});
