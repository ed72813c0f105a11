/**
 * Makes the components of the agent. None has a timer yet: those start through their subjects.
 *
 * Invariant: each component gets only those above it. What an earlier one needs from a later one is a
 * field of `state`, or is handed to it here, as by `trustWhile`.
 */
import { krillSpec, type ServiceName } from '@krillmanager/core';
import { noteRevert } from '@krillmanager/health/witnesses/krill-seen';
import { type InstalledRelease, monotonicMs } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { watchAdmission } from '@krillmanager/storage/admission/watch-admission';
import { revertWatch } from '@krillmanager/storage/reverts/revert-watch';
import { tryImage } from '@krillmanager/trial/try-image';
import type { Logger } from 'pino';
import { agentStatus } from './api/agent-status.ts';
import { clusterLink } from './cluster/cluster-link.ts';
import { openAutomation } from './events/automation.ts';
import { loopWatchdog } from './reconcile/loop.ts';
import { WakeUp } from './reconcile/wake-up.ts';
import { watchFreshness } from './status/watch-freshness.ts';
import type { Agent } from './tasks/agent.ts';
import { openTasks } from './tasks/open-tasks.ts';
import { newAgentState } from './tasks/state.ts';
import { watchVolume } from './tasks/watch-volume.ts';
import { watchServing } from './wiring.ts';

export async function openAgent(
  adapters: Machine,
  release: InstalledRelease,
  logger: Logger,
): Promise<Agent> {
  const { local, clock } = adapters;
  const state = newAgentState();
  const isDiskStalled = () => state.isDiskStalled;
  const warn = (line: string) => logger.warn(line);
  const volumeCache = watchVolume(adapters.files);
  const { serving, services } = watchServing(adapters, state);
  // A request for this node's state clears the cache of the volume's files.
  const wakeUp = new WakeUp(volumeCache.forget);
  const base = {
    ...adapters,
    // The only two caches in front of the adapters.
    files: volumeCache.files,
    containers: { ...adapters.containers, list: services.list },
    volume: volumeCache.files,
    volumeCache,
    serving,
    services,
    state,
    peerTable: state.peerTable,
    view: () => state.tick?.view ?? null,
    isDiskStalled,
    actions: await openAutomation({ local, clock, isDiskStalled, log: warn }),
    wakeUp,
    observeSoon: () => wakeUp.request(),
    monotonicMs,
    logger,
    log: (line: string) => logger.info(line),
    warn,
  };

  const link = clusterLink(base);
  volumeCache.trustWhile(link.areBricksInSync);
  const linked = { ...base, link };
  const admission = watchAdmission(linked);
  const agent: Agent = {
    ...linked,
    admission,
    reverts: revertWatch(base, {
      isBooting: false,
      isBarred: admission.isBarred,
      record: (text) => base.actions.record('brick-overwrite', text),
      onRevert: () => noteRevert(base),
    }),
    freshness: watchFreshness(base),
    tasks: openTasks(linked),
    watchdog: loopWatchdog(monotonicMs),
    installedRelease: release,
    portFaults: () => [],
    status: () => agentStatus(agent),
    krillSpec: krillSpec.bind(null, release),
    tryImage: (service: ServiceName) => tryImage(base.containers, service, release),
  };
  return agent;
}
