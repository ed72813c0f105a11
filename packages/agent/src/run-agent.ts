/**
 * Starts the components of the agent, and runs its loop.
 *
 * Invariant: each component gets only those above it. What an earlier one needs from a later one is a
 * field of `state`, or is handed to it here: `trustWhile`, `portFaults` and the routes of the link.
 */
import { agentPort, type Fault, krillSpec, paths, type ServiceName } from '@krillmanager/core';
import { noteRevert } from '@krillmanager/health/witnesses/krill-seen';
import {
  type InstalledRelease,
  keepMemorySmall,
  localStore,
  monotonicMs,
  notifySystemd,
  within,
} from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { watchAdmission } from '@krillmanager/storage/admission/watch-admission';
import { revertWatch } from '@krillmanager/storage/reverts/revert-watch';
import { tryImage } from '@krillmanager/trial/try-image';
import type { Logger } from 'pino';
import { agentStatus } from './api/agent-status.ts';
import { agentServers, routesByCaller } from './api/all-routes.ts';
import { listenForRoot, listenOnSocket, listenWhenFree } from './api/listen.ts';
import { clusterLink } from './cluster/cluster-link.ts';
import { openAutomation } from './events/automation.ts';
import { feedWatchdog } from './feed-watchdog.ts';
import { loopWatchdog, runLoop } from './reconcile/loop.ts';
import { WakeUp } from './reconcile/wake-up.ts';
import { watchFreshness } from './status/watch-freshness.ts';
import type { Agent } from './tasks/agent.ts';
import { allSubjects } from './tasks/all-subjects.ts';
import { openTasks } from './tasks/open-tasks.ts';
import { startTasks } from './tasks/start-tasks.ts';
import { newAgentState, recordTick } from './tasks/state.ts';
import { loopPorts, prepareHost, watchServing, watchVolume } from './wiring.ts';

/** The daemon on every node. It returns when the signal is aborted. */
export async function runAgent(
  adapters: Machine,
  release: InstalledRelease,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  // Both are disposed in reverse order. The timers stop first, so that none acts on a component that is closed.
  await using cleanUps = new AsyncDisposableStack();
  using timers = new DisposableStack();
  const log = (line: string) => logger.info(line);
  const warn = (line: string) => logger.warn(line);
  const state = newAgentState();
  const { peerTable } = state;
  const isDiskStalled = () => state.isDiskStalled;

  // The only two caches in front of the adapters: the volume's files, and the list of containers.
  const volume = watchVolume(adapters.files);
  timers.defer(volume.close);
  const { serving, services } = watchServing(adapters, state);
  timers.defer(services.close);
  const containers = { ...adapters.containers, list: services.list };
  const machine = { ...adapters, files: volume.files, containers };

  // A request for this node's state clears the cache of the volume's files.
  const wakeUp = new WakeUp(volume.forget);
  const observeSoon = () => wakeUp.request();
  // Otherwise the agent exits only after its pause of up to 30 s, which is longer than systemd waits.
  signal.addEventListener('abort', observeSoon, { once: true });
  await prepareHost(adapters, logger);
  const actions = await openAutomation({ ...adapters, isDiskStalled, log: warn });
  const base = { ...machine, state, peerTable, actions, monotonicMs, log, warn };

  // The components that observe this node and the others.
  const link = clusterLink({ ...base, volume: machine.files, logger, observeSoon });
  volume.trustWhile(link.areBricksInSync);
  const admission = watchAdmission({ ...base, link });
  const reverts = revertWatch(
    { ...machine, isBarred: admission.isBarred },
    false,
    (text) => actions.record('brick-overwrite', text),
    () => noteRevert(base),
  );
  const view = () => state.tick?.view ?? null;
  const freshness = watchFreshness({ ...base, isDiskStalled, serving, view });
  timers.defer(freshness.close);
  const tasks = openTasks({ ...base, link });
  // At exit, save the events that other processes have left on a tmpfs: a reboot may follow.
  cleanUps.defer(async () => {
    await within(2000, tasks.collectEvents().then(actions.save)).catch(() => undefined);
  });

  let portFaults = (): readonly Fault[] => [];
  const agent: Agent = {
    ...base,
    ...{ wakeUp, link, admission, reverts, serving, freshness, tasks },
    installedRelease: release,
    portFaults: () => portFaults(),
    status: () => agentStatus(agent),
    krillSpec: krillSpec.bind(null, release),
    tryImage: (service: ServiceName) => tryImage(containers, service, release),
  };

  // The tasks. One of them opens the cluster's port, with its routes.
  const routes = routesByCaller(agent);
  await startTasks(tasks, {
    ...base,
    ...agent,
    link: { ...link, follow: (newView) => link.follow(newView, routes.peers) },
    isDegraded: () => (link.health()?.faults().length ?? 0) > 0,
    hasShutOut: () => Boolean(link.health()?.shutOut()),
    release: () => release.release,
  });

  // From here on, the agent answers.
  const servers = agentServers(agent, routes);
  for (const server of Object.values(servers)) cleanUps.defer(() => void server.close());
  portFaults = await listenWhenFree(servers.plain, agentPort, signal);
  await listenOnSocket(servers.local, paths.agentSocket);
  await listenForRoot(servers.root, paths.controlSocket);
  await notifySystemd('READY=1');

  const watchdog = loopWatchdog(monotonicMs);
  // No new agent could start on a stalled disk, and this one has to keep clients away.
  timers.defer(feedWatchdog({ hangs: () => watchdog.isHung() && !isDiskStalled() }, logger));
  timers.defer(keepMemorySmall());
  for (const start of allSubjects.flatMap((subject) => subject.timers ?? []))
    timers.defer(start(agent));
  logger.info({ release: release.release }, 'agent started');

  if (machine.role === 'member') await admission.start();
  // Close it at the signal, not at clean-up: the loop may hang in the volume until systemd kills the agent.
  signal.addEventListener('abort', admission.close, { once: true });
  cleanUps.defer(admission.close);

  // The link connects after the loop's first observation.
  cleanUps.defer(link.close);
  await runLoop({
    ports: loopPorts(agent),
    store: localStore(machine.local),
    clock: machine.clock,
    wakeUp,
    isStopped: () => signal.aborted,
    onProgress: watchdog.onProgress,
    onTick: (result, doing) => {
      if (doing !== state.doing) logger[result.error === null ? 'info' : 'warn'](doing);
      recordTick(state, result, doing);
      // No task runs on an old view. The history still learns of the failure.
      if (result.view === null) return void agent.status().catch(() => undefined);
      link.announce(result.view);
      // This view is from before the node left. Tasks that ran with it would recreate the deleted records.
      if (result.action.do === 'leave') return;
      void tasks.poll(result.view).then(async () => {
        const hasLeft = result.view.localState.cluster && view()?.localState.cluster === null;
        if (hasLeft)
          await localStore(machine.local)
            .removeLateFiles()
            .catch(() => undefined);
      });
    },
  });
}
