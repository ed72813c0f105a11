// Reads the facts for core's list of server checks. Disks and ports have their own files.

import {
  addressFault,
  allRoles,
  type CheckedServer,
  checkForStatus,
  minuteMs,
  type NodeFacts,
  paths,
  usualSettings,
} from '@krillmanager/core';
import { dockerSetup, withoutGluster } from '@krillmanager/machine/facts/node-facts';
import {
  findFormerResolvers,
  findStaleHosts,
  hostsFile,
  resolvConf,
} from '@krillmanager/machine/facts/resolvers';
import { hasSettings, heartbeatTimeoutMs, type NodeView, type Task } from '@krillmanager/tasks';
import type { TaskPorts } from '../task-ports.ts';

/** The faults and notes that follow from these facts. */
export const checkFacts = (
  { localState: { settings }, addresses }: NodeView,
  facts: Partial<NodeFacts>,
  context: Pick<CheckedServer, 'krillHost' | 'brickUse' | 'skew'> = {},
) =>
  checkForStatus({
    ...context,
    name: 'this server',
    facts,
    settings: settings ?? usualSettings,
    peers: settings?.nodes.filter((ip) => !addresses.includes(ip)) ?? [],
  });

/** dockerd starts several programs to report its setup. So it is asked rarely, and after a change. */
export function checkDocker(ports: TaskPorts): Task {
  let everyMs = 0;
  return {
    name: 'docker',
    roles: allRoles,
    everyMs: () => everyMs,
    isNeeded: hasSettings,
    dependsOn: async ({ containers }) =>
      JSON.stringify([
        // A restart of dockerd shows in its containers.
        containers?.map(({ startedAtMs }) => startedAtMs),
        await ports.local.read(paths.dockerConfiguration).catch(() => null),
        await ports.local.read(resolvConf).catch(() => null),
        await ports.local.read(hostsFile).catch(() => null),
      ]),
    run: async (view) => {
      const setup = await dockerSetup(ports);
      const root = setup.docker?.rootDir;
      const formerResolvers = root ? await findFormerResolvers(ports, root, view.role) : [];
      const findings = checkFacts(view, {
        ...setup,
        formerResolvers,
        staleHosts: root ? await findStaleHosts(ports, root, view.role) : [],
        routes: await ports.network.routes(),
      });
      if (findings.faults.length > 0) everyMs = 5000;
      else everyMs = findings.notes.length > 0 || !root ? 30_000 : 5 * minuteMs;
      return findings;
    },
  };
}

export const checkSwarmLock = (ports: TaskPorts): Task => ({
  name: 'swarm-lock',
  everyMs: 5000,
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

export const checkMemoryAndClock = (ports: TaskPorts): Task => ({
  name: 'memory-and-clock',
  everyMs: 5000,
  timeoutMs: minuteMs,
  isNeeded: hasSettings,
  run: async (view) => {
    // A late heartbeat would look like a clock that is behind.
    const skews = Object.entries(ports.link.seen().nodes)
      .flatMap(([from, peer]) =>
        peer && peer.seenMs < heartbeatTimeoutMs ? { from, ms: Math.abs(peer.skewMs) } : [],
      )
      .sort((a, b) => a.ms - b.ms);
    // The median, so that only a node that differs from the majority reports it.
    const skew = skews[Math.floor((skews.length - 1) / 2)];
    return checkFacts(
      view,
      { memoryBytes: ports.server.memoryBytes() },
      { krillHost: 'present', skew },
    );
  },
});

/** A query to glusterd starts a process. So it runs rarely, unless something is wrong. */
export function checkGluster({ pool, isDegraded, state, storage }: TaskPorts): Task {
  let isAnswering = true;
  const isBrickDown = (): boolean => state.storage.health === 'down';
  return {
    name: 'gluster',
    everyMs: () => (isAnswering && !isBrickDown() ? 5 * minuteMs : 10_000),
    timeoutMs: 15 * minuteMs,
    // A stalled disk has its own fault, and would keep one of Node's four file threads.
    isNeeded: (view) => hasSettings(view) && !isDegraded(),
    dependsOn: () => String(isBrickDown()),
    run: async (view) => {
      const failureFacts = await pool.peers().then(() => null, withoutGluster);
      isAnswering = failureFacts === null;
      if (failureFacts !== null) return checkFacts(view, failureFacts);
      // After failed polls, even a node that has no brick counts as down.
      if (!isBrickDown() || !view.mount.answering) return {};
      return checkFacts(view, { brick: await storage.brickState() }, { brickUse: 'idle' });
    },
  };
}

export const checkAddress = (): Task => ({
  name: 'address',
  roles: allRoles,
  everyMs: 0,
  timeoutMs: minuteMs,
  run: async ({ localState, addresses }) => {
    const lossFault = addressFault(localState.settings?.nodes ?? [], addresses);
    return { faults: lossFault === null ? [] : [lossFault] };
  },
});
