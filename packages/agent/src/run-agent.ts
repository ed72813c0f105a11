/**
 * Starts the parts of the agent, and runs its loop.
 *
 * Invariant: each part gets only those above it. What an earlier part needs from a later one is data
 * that both share: `state` from the loop, `readings` from tasks and timers, and the findings in `tasks`.
 */
import { agentPort, paths } from '@krillmanager/core';
import { noteRevert } from '@krillmanager/health/witnesses/krill-seen';
import type { InstalledRelease } from '@krillmanager/host';
import {
  keepMemorySmall,
  localStore,
  monotonicMs,
  notifySystemd,
  within,
} from '@krillmanager/host';
import { watchAdmission } from '@krillmanager/storage/admission/watch-admission';
import { revertWatch } from '@krillmanager/storage/reverts/revert-watch';
import type { Logger } from 'pino';
import { type AgentParts, newAgentState, recordTick } from './api/agent-parts.ts';
import { agentStatus } from './api/agent-status.ts';
import { agentServers, routesByCaller } from './api/all-routes.ts';
import { listenForRoot, listenOnSocket, listenWhenFree } from './api/listen.ts';
import { clusterLink } from './cluster/cluster-link.ts';
import { openAutomation } from './events/automation.ts';
import { feedWatchdog } from './feed-watchdog.ts';
import type { Machine } from './machine/machine.ts';
import { prepareHost } from './machine/prepare-host.ts';
import { loopWatchdog, runLoop } from './reconcile/loop.ts';
import { WakeUp } from './reconcile/wake-up.ts';
import { watchHeldUpdate } from './reconcile/watch-reports.ts';
import { watchFreshness } from './status/watch-freshness.ts';
import { openTasks, startTasks } from './tasks/all-tasks.ts';
import { openProbes } from './tasks/probes.ts';
import { agentReadings } from './tasks/readings.ts';
import {
  keepBarrierPeers,
  loopPorts,
  watchServing,
  watchSilentVolume,
  watchVolume,
} from './wire-parts.ts';

/** The daemon on every node. It ends when the signal is aborted. */
export async function runAgent(
  adapters: Machine,
  release: InstalledRelease,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  // Both end in reverse order. The timers stop first, so that none acts on a part that is closed.
  await using cleanUps = new AsyncDisposableStack();
  using timers = new DisposableStack();
  const log = (line: string) => logger.info(line);
  const warn = (line: string) => logger.warn(line);
  const state = newAgentState();
  const readings = agentReadings();
  const volume = watchVolume(adapters.files);
  timers.defer(volume.close);
  // Whoever asks for this node's state gets what the volume has now.
  const wakeUp = new WakeUp(volume.forget);
  const observeSoon = () => wakeUp.request();
  // Otherwise the agent ends after its pause of up to 30 s, which is longer than systemd waits.
  signal.addEventListener('abort', observeSoon, { once: true });

  // The server, with the agent's own health checks and its account of automatic actions.
  const { serving, services } = watchServing(adapters, state, readings);
  timers.defer(services.close);
  await prepareHost(adapters, logger);
  const { isDiskStalled } = readings;
  const actions = await openAutomation({ ...adapters, isDiskStalled, log: warn });
  const containers = { ...adapters.containers, list: services.list };
  const machine = { ...adapters, files: volume.files, actions, containers };
  const ports = loopPorts(machine, release, readings);

  // The parts that observe this node and the others.
  const link = clusterLink({ ...machine, ...readings, volume: machine.files, logger, observeSoon });
  volume.trustWhile(link.areBricksInSync);
  const admission = watchAdmission({ ...machine, link, log });
  const reverts = revertWatch(
    { ...machine, isBarred: admission.isBarred },
    false,
    (text) => actions.record('brick-overwrite', text),
    () => noteRevert(readings),
  );
  const probes = openProbes(machine, release, reverts.check, admission.faults);
  const view = () => state.tick?.view ?? null;
  const freshness = watchFreshness({ ...machine, ...readings, serving, view, warn });
  timers.defer(freshness.close);
  const taskPorts = { ...machine, ...probes, ...readings, link, monotonicMs, log, warn };
  const tasks = openTasks(taskPorts);
  // The next agent may be of 1.4.0, which would leave the sweeps hourly.
  cleanUps.defer(async () => {
    await within(2000, probes.setHealSweeps('usual')).catch(() => undefined);
  });
  // A reboot may follow, and empty the inbox.
  cleanUps.defer(async () => {
    await within(2000, tasks.collectEvents().then(actions.save)).catch(() => undefined);
  });

  // What they report, and the tasks. One of these opens the cluster's port, with its routes.
  const reporters = { machine, release, tasks, link, serving, freshness, admission, readings };
  const status = () => agentStatus(state, reporters);
  const parts: AgentParts = { ...reporters, state, wakeUp, probes, reverts, status };
  const routes = routesByCaller(parts);
  await startTasks(tasks, {
    ...taskPorts,
    link: { ...link, follow: (newView) => link.follow(newView, routes.peers) },
    isDegraded: () => (link.health()?.faults().length ?? 0) > 0,
    hasShutOut: () => Boolean(link.health()?.shutOut()),
    status,
    release: () => release.release,
  });

  // From here on, the agent answers.
  const servers = agentServers(parts, routes);
  for (const server of Object.values(servers)) cleanUps.defer(() => void server.close());
  state.portFaults = await listenWhenFree(servers.plain, agentPort, signal);
  await listenOnSocket(servers.local, paths.agentSocket);
  await listenForRoot(servers.root, paths.controlSocket);
  await notifySystemd('READY=1');

  const watchdog = loopWatchdog(monotonicMs);
  // No new agent could start on a stalled disk, and this one has to keep clients away.
  timers.defer(feedWatchdog({ hangs: () => watchdog.isHung() && !isDiskStalled() }, logger));
  timers.defer(keepMemorySmall());
  timers.defer(keepBarrierPeers(parts, warn));
  timers.defer(watchSilentVolume(parts, logger));
  timers.defer(watchHeldUpdate(observeSoon));
  logger.info({ release: release.release }, 'agent started');

  if (machine.role === 'member') await admission.start();
  const closeAdmission = () => admission.close(release.release);
  // At once: the loop may hang in the volume until systemd kills the agent.
  signal.addEventListener('abort', closeAdmission, { once: true });
  cleanUps.defer(closeAdmission);

  // The link connects after the loop's first observation.
  cleanUps.defer(link.close);
  await runLoop({
    ports: { ...ports, withKrillPortTaken: link.withKrillPortTaken },
    store: localStore(machine.local),
    clock: machine.clock,
    wakeUp,
    isStopped: () => signal.aborted,
    onProgress: watchdog.onProgress,
    onTick: (result, doing) => {
      if (doing !== state.doing) logger[result.error === null ? 'info' : 'warn'](doing);
      recordTick(state, result, doing);
      // No task runs on an old view. The history still learns of the failure.
      if (result.view === null) return void status().catch(() => undefined);
      link.announce(result.view);
      // The view is from before the action. With it, tasks would write the deleted records again.
      if (result.action.do !== 'leave') void tasks.poll(result.view);
    },
  });
}
