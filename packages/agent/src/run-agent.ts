import { agentPort, fault, krillUid, openDirectory, paths } from '@krillmanager/core';
import { keptContext, migrateConnections, notifySystemd } from '@krillmanager/host';
import type { Logger } from 'pino';
import { lookOn, openParts } from './agent-parts.ts';
import { agentRoutes } from './agent-routes.ts';
import { agentStatus, type Known, spareNow } from './agent-status.ts';
import type { ClusterLink, LinkPorts } from './cluster/cluster-link.ts';
import { type PeerWatch, peerWatch } from './cluster/peer-watch.ts';
import { feedWatchdog } from './feed-watchdog.ts';
import { admitKnown } from './http/admit-known.ts';
import { askHistory, askPeer, httpAgents } from './http/agents-client.ts';
import { healthRoute } from './http/health-route.ts';
import { serveHttp } from './http/serve.ts';
import type { Machine } from './machine.ts';
import { keepMemorySmall } from './memory-keeper.ts';
import { krillMetrics } from './metrics/krill-metrics.ts';
import { monitoringRoutes } from './metrics/monitoring-routes.ts';
import { serviceUsage } from './metrics/service-usage.ts';
import { nginxHealth } from './node/ask-nginx.ts';
import { removalWatch } from './node/is-removed.ts';
import { localStore } from './node/local-store.ts';
import { type FailedLook, loopWatch, runLoop, type Tick, WakeUp } from './node/loop.ts';
import type { NodePorts } from './node/node-ports.ts';
import { monotonicMs } from './node/periodic.ts';
import { readServedVersion } from './node/read-reports.ts';
import { greetRsyncd } from './node/served-content.ts';
import { ownAddress } from './node/view.ts';
import { watchKrillsEnd } from './node/watch-krills-end.ts';
import type { InstalledRelease } from './release/installed-release.ts';
import { historyKeeper } from './status-page/history-keeper.ts';
import { statusPage } from './status-page/status-page.ts';

/** The daemon on every node. It ends when the signal is aborted. */
export async function runAgent(
  machine: Machine,
  release: InstalledRelease,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const known: Known = { tick: null, blind: null, doing: 'starting', recruitedOver: null };
  const wakeUp = new WakeUp();
  // Otherwise the agent ends after its pause of up to 30 s, which is longer than systemd waits.
  signal.addEventListener('abort', () => wakeUp.request(), { once: true });
  const peers = peerWatch({ report: askPeer });
  const ports = agentPorts(machine, release, known, peers);
  await prepareHost(machine, log);
  const parts = openParts(machine, release, ports, peers, log);
  const contextOf = keptContext();
  await parts.preparation.look();
  await parts.releases.learn();
  const history = await historyKeeper({ ...machine, heartbeats: parts.link.seen });
  const status = async () => {
    const now = await agentStatus(known, parts, contextOf, release, machine);
    history.learn(now);
    parts.comparison.learn(now);
    return now;
  };
  const routes = agentRoutes({
    machine,
    release: release.release,
    wakeUp,
    status,
    doing: () => known.doing,
    recruited: (over) => {
      known.recruitedOver = over ?? known.recruitedOver;
    },
    heartbeats: async () => ({
      ...parts.link.seen(),
      cluster: known.tick?.view?.memory.cluster ?? null,
      serves: await readServedVersion(),
    }),
    spare: () => spareNow(machine, known.tick),
  });
  const monitoring = monitoringRoutes({
    status,
    settings: () => known.tick?.view.memory.settings ?? null,
    others: () => parts.link.seen().nodes,
    disks: parts.disks.disks,
    copies: () => parts.storage.copies,
    usage: serviceUsage(machine.memoryOf),
    requests: parts.requests,
    krill: krillMetrics(machine.local, keptContext()),
    clock: machine.clock,
  });
  const nodes = () => known.tick?.view.memory.settings?.nodes ?? [];
  const page = statusPage({
    nodes,
    templates: release.templates,
    clock: machine.clock,
    doing: () => known.doing,
    self: () => ownAddress(nodes(), machine.addresses()),
    status: httpAgents().status,
    history: askHistory,
    ownHistory: history.history,
  });
  const server = await serveHttp(
    {
      ...routes,
      ...monitoring,
      ...page,
      ...healthRoute({ ...machine, status, agents: httpAgents() }),
    },
    agentPort,
    admitKnown({ ...machine, admitted: () => known.tick?.view?.volume?.admitted ?? [] }),
  );
  await notifySystemd('READY=1');
  const watch = loopWatch(monotonicMs);
  const endFeeding = feedWatchdog(watch, log);
  const endKeeping = keepMemorySmall();
  const endWatching = watchKrillsEnd(() => {
    endSilentVolume(machine, parts.link, log)
      .catch((error: unknown) =>
        log.warn(
          { error: String(error) },
          'could not end the client of a volume that does not answer',
        ),
      )
      .finally(() => wakeUp.request());
  });
  log.info({ release: release.release }, 'agent started');
  await runLoop({
    ports,
    store: localStore(machine.local),
    clock: machine.clock,
    wakeUp,
    stopped: () => signal.aborted,
    moved: watch.moved,
    seen: (done, doing) => {
      if (doing !== known.doing) log[done.error === null ? 'info' : 'warn'](doing);
      learn(known, done, doing);
      if (done.view !== null) lookOn(parts, done);
      void history.look(status);
    },
  });
  endFeeding();
  endKeeping();
  endWatching();
  parts.link.close();
  server.close();
}

function learn(known: Known, done: Tick | FailedLook, doing: string): void {
  known.doing = doing;
  known.blind =
    done.view === null ? fault('look-fails', doing, 'see "krillmanager logs agent"') : null;
  if (done.view !== null) known.tick = done;
}

const agentPorts = (
  machine: Machine,
  release: InstalledRelease,
  known: Readonly<Known>,
  peers: PeerWatch,
): NodePorts & LinkPorts => ({
  ...machine,
  recruitedOver: () => known.recruitedOver,
  removal: removalWatch(httpAgents(), { now: monotonicMs }, () => peers.outdated),
  lag: () => peers.lag,
  volume: machine.files,
  agents: httpAgents(),
  nginxStatus: nginxHealth,
  greetRsyncd,
  images: Object.values(release.images),
  imageArchive: release.imageArchive,
});

async function prepareHost(machine: Machine, log: Logger): Promise<void> {
  const { local } = machine;
  await local.directory(paths.supervisor, { mode: 0o755, uid: krillUid, gid: krillUid });
  await local.directory(paths.heartbeats, openDirectory);
  await local.directory(paths.messages, { mode: 0o700, uid: krillUid, gid: krillUid });
  const migrates = await migrateConnections().catch((error: unknown) => String(error));
  if (migrates !== true) log.warn({ migrates }, 'a replaced NGINX or rsyncd may reset connections');
}

/** Ends a silent client after Krill was killed for it. That does not help a cut-off node. */
async function endSilentVolume({ mount }: Machine, link: ClusterLink, log: Logger): Promise<void> {
  if (!link.majority() || !(await mount.endSilent())) return;
  log.warn('the volume did not answer, and Krill was killed: the volume is mounted again');
}
