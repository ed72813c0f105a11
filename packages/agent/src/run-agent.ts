import { agentPort, paths } from '@krillmanager/core';
import { type InstalledRelease, localStore, notifySystemd, within } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import type { Logger } from 'pino';
import { agentServers, routesByCaller } from './api/all-routes.ts';
import { listenForRoot, listenOnSocket, listenWhenFree } from './api/listen.ts';
import { openAgent } from './open-agent.ts';
import { runLoop } from './reconcile/loop.ts';
import { allSubjects } from './tasks/all-subjects.ts';
import { startTasks } from './tasks/start-tasks.ts';
import { recordTick } from './tasks/state.ts';
import { loopPorts, prepareHost, taskPorts } from './wiring.ts';

/** The daemon on every node. It starts the tasks, servers and timers, and runs the loop until the signal is aborted. */
export async function runAgent(
  adapters: Machine,
  release: InstalledRelease,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  // Both are disposed in reverse order. The timers stop first, so that none acts on a component that is closed.
  await using cleanUps = new AsyncDisposableStack();
  using timers = new DisposableStack();
  await prepareHost(adapters, logger);
  const agent = await openAgent(adapters, release, logger);
  const { actions, admission, link, state, tasks, wakeUp, watchdog } = agent;
  cleanUps.defer(agent.volumeCache.close);
  // Otherwise the agent exits only after its pause of up to 30 s, which is longer than systemd waits.
  signal.addEventListener('abort', () => wakeUp.request(), { once: true });
  // At exit, save the events that other processes have left on a tmpfs: a reboot may follow.
  cleanUps.defer(async () => {
    await within(2000, tasks.collectEvents().then(actions.save)).catch(() => undefined);
  });

  // One of the tasks opens the cluster's port, with its routes.
  const routes = routesByCaller(agent);
  await startTasks(tasks, taskPorts(agent, routes.peers));

  // From here on, the agent answers.
  const servers = agentServers(agent, routes);
  for (const server of Object.values(servers)) cleanUps.defer(() => void server.close());
  agent.portFaults = await listenWhenFree(servers.plain, agentPort, signal);
  await listenOnSocket(servers.local, paths.agentSocket);
  await listenForRoot(servers.root, paths.controlSocket);
  await notifySystemd('READY=1');

  for (const start of allSubjects.flatMap((subject) => subject.timers ?? []))
    timers.defer(start(agent));
  logger.info({ release: release.release }, 'agent started');

  if (agent.role === 'member') await admission.start();
  // Close it at the signal, not at clean-up: the loop may hang in the volume until systemd kills the agent.
  signal.addEventListener('abort', admission.close, { once: true });
  cleanUps.defer(admission.close);

  // The link connects after the loop's first observation.
  cleanUps.defer(link.close);
  await runLoop({
    ports: loopPorts(agent),
    store: localStore(agent.local),
    clock: agent.clock,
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
        const hasLeft =
          result.view.localState.cluster && state.tick?.view?.localState.cluster === null;
        if (hasLeft)
          await localStore(agent.local)
            .removeLateFiles()
            .catch(() => undefined);
      });
    },
  });
}
