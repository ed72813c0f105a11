import { hostname } from 'node:os';
import type { NodeStatus } from '@krillmanager/core';
import {
  agentPort,
  agentReports,
  fault,
  ownAddress,
  paths,
  usualSettings,
} from '@krillmanager/core';
import type { InstalledRelease } from '@krillmanager/host';
import {
  floatingAddresses,
  keepMemorySmall,
  localStore,
  monotonicMs,
  notifySystemd,
  readServedVersion,
  within,
} from '@krillmanager/host';
import { askPlain } from '@krillmanager/peers/plain-port';
import { revertWatch } from '@krillmanager/storage/reverts/revert-watch';
import { seeLog } from '@krillmanager/tasks';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import { krillImagePath, krillImageRoute } from '@krillmanager/trial/try-image';
import type { Logger } from 'pino';
import { admitKnown } from './api/admit-known.ts';
import { agentRoutes, decisiveRoutes } from './api/agent-routes.ts';
import { type AgentState, agentStatus, readDrainSafety } from './api/agent-status.ts';
import { clusterRoutes } from './api/cluster-routes.ts';
import { controlRoutes } from './api/control-routes.ts';
import { healthRoute } from './api/health-route.ts';
import { listenForRoot, listenOnSocket, listenWhenFree } from './api/listen.ts';
import { krillMetrics } from './api/metrics/krill-metrics.ts';
import { monitoringRoutes } from './api/metrics/monitoring-routes.ts';
import { serviceUsage } from './api/metrics/service-usage.ts';
import { readyRoute } from './api/ready-route.ts';
import { httpServer } from './api/serve.ts';
import { statusPage } from './api/status-page/status-page.ts';
import { barrierNameIn, barrierPeers, keepPeerList } from './cluster/barrier-peers.ts';
import type { ClusterLink, LinkPorts } from './cluster/cluster-link.ts';
import { clusterLink } from './cluster/cluster-link.ts';
import { openAutomation } from './events/automation.ts';
import { feedWatchdog } from './feed-watchdog.ts';
import type { Machine } from './machine/machine.ts';
import { prepareHost } from './machine/prepare-host.ts';
import { lagAfterMs } from './reconcile/lag.ts';
import { type FailedObservation, loopWatchdog, runLoop, type Tick } from './reconcile/loop.ts';
import { membershipWatch } from './reconcile/membership-watch.ts';
import type { NodePorts } from './reconcile/node-ports.ts';
import { WakeUp } from './reconcile/wake-up.ts';
import { watchHeldUpdate, watchKrillKill } from './reconcile/watch-reports.ts';
import { nginxHealth } from './status/ask-nginx.ts';
import { historySchema } from './status/history.ts';
import { greetRsyncd } from './status/served-content.ts';
import { serviceChecks, watchServices } from './status/service-health.ts';
import { readSyncHealth, servingWatch } from './status/serving-watch.ts';
import { watchFreshness } from './status/watch-freshness.ts';
import { startTasks } from './tasks/all-tasks.ts';
import { noteRevert, reportSighting } from './tasks/krill-seen.ts';
import { openProbes } from './tasks/probes.ts';
import { agentReadings, type Readings } from './tasks/readings.ts';

/** The daemon on every node. It ends when the signal is aborted. */
export async function runAgent(
  adapters: Machine,
  release: InstalledRelease,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const state: AgentState = {
    tick: null,
    observationFault: null,
    doing: 'starting',
    recruitedOver: null,
    portFaults: () => [],
  };
  const settings = () => state.tick?.view.memory.settings ?? null;
  const readings = agentReadings();
  const serving = servingWatch(adapters, keptContext(), () =>
    (readings.peerState().lag?.forMs ?? 0) < lagAfterMs ? readings.publishers() : null,
  );
  const readContent = async (currentSettings = settings()) =>
    currentSettings && serving.readContent(currentSettings);
  const checks = serviceChecks({
    readContent,
    nginxHealth,
    greetRsyncd: (timeoutMs) => greetRsyncd((settings() ?? usualSettings).ports.rsync, timeoutMs),
    readSyncHealth,
  });
  const services = watchServices(adapters.containers, checks);
  await prepareHost(adapters, log);
  const actions = await openAutomation({
    ...adapters,
    isDiskStalled: (): boolean => freshness.isDiskStalled(),
    say: (line) => log.warn(line),
  });
  const machine = {
    ...adapters,
    actions,
    containers: { ...adapters.containers, list: services.list },
  };
  const wakeUp = new WakeUp();
  // Otherwise the agent ends after its pause of up to 30 s, which is longer than systemd waits.
  signal.addEventListener('abort', () => wakeUp.request(), { once: true });
  const ports = agentPorts(machine, release, state, readings, () => link.withKrillPortTaken());
  const reverts = revertWatch(
    machine,
    false,
    (text) => actions.record('brick-overwrite', text),
    () => noteRevert(readings),
  );
  const routes = agentRoutes({
    machine,
    release: release.release,
    wakeUp,
    status: () => status(),
    doing: () => state.doing,
    onRecruit: (family) => {
      state.recruitedOver = family ?? state.recruitedOver;
    },
    heartbeats: async () => ({
      ...link.seen(),
      cluster: state.tick?.view?.memory.cluster ?? null,
      serves: await readServedVersion(),
      hostname: hostname(),
      floating: floatingAddresses(),
      pause: actions.pause(),
      ...reportSighting(readings.krillSighting(), monotonicMs()),
      barrierName: barrierNameIn(await readSyncHealth(), machine.clock.now()),
    }),
    spare: () => readDrainSafety(machine, state.tick),
  });
  const control = controlRoutes(
    actions,
    () => tasks.collectEvents(),
    machine.clock,
    (node) => link.health()?.readmit(node),
  );
  const link: ClusterLink = clusterLink(
    ports,
    {
      ...clusterRoutes(machine, release, {
        ...decisiveRoutes(routes),
        ...control,
        '/serving': async () => ({ status: 200, body: await freshness.report() }),
      }),
      ...reverts.routes,
      [krillImagePath]: krillImageRoute(
        () => probes.tryImage('krill'),
        () => {
          readings.setImageSuspect(true);
          wakeUp.request();
        },
      ),
    },
    log,
    () => wakeUp.request(),
  );
  const probes = openProbes(machine, release, reverts.check);
  const freshness = watchFreshness({
    ...machine,
    serving,
    view: () => state.tick?.view ?? null,
    diskStrain: () => link.health()?.servingDiskStrain() ?? 0,
    warn: (line) => log.warn(line),
  });
  const status = (): Promise<NodeStatus | null> =>
    agentStatus(state, { machine, release: release.release, tasks, link, serving, freshness });
  const tasks = await startTasks({
    ...machine,
    ...probes,
    ...readings,
    isDegraded: () => (link.health()?.faults().length ?? 0) > 0,
    link,
    status,
    monotonicMs,
    release: () => release.release,
    say: (line) => log.info(line),
    warn: (line) => log.warn(line),
  });
  const monitoring = monitoringRoutes({
    status,
    settings,
    others: () => link.seen().nodes,
    disks: readings.disks,
    copies: () => readings.storageState().bricks,
    usage: serviceUsage(machine.memoryOf),
    requests: probes.requests,
    tasks: () => [...tasks.metrics(), ...(link.health()?.metrics() ?? [])],
    krill: krillMetrics(machine.local, keptContext()),
    clock: machine.clock,
  });
  const nodes = () => state.tick?.view.memory.settings?.nodes ?? [];
  const page = statusPage({
    nodes,
    templates: release.templates,
    clock: machine.clock,
    doing: () => state.doing,
    self: () => ownAddress(nodes(), machine.addresses()),
    status: async (ip) => (await machine.agents.plainStatus(ip))?.unverified ?? null,
    history: async (ip) =>
      (await askPlain(historySchema, ip, agentPort, '/history'))?.unverified ?? null,
    ownHistory: readings.history,
  });
  const ready = readyRoute({
    serving,
    status,
    view: () => state.tick?.view ?? null,
    isForeign: () => readings.peerState().isForeign,
    isCutOff: link.isCutOff,
    isDrainedByPeers: () => link.health()?.isDrained() === true,
    isDiskStalled: freshness.isDiskStalled,
    // On a stalled disk, the last status may be old.
    faults: () => [
      ...freshness.faults(),
      ...readings.nodeFaults().filter(({ code }) => code !== 'node-aside'),
    ],
    doing: () => state.doing,
    clock: machine.clock,
  });
  const server = httpServer(
    {
      ...routes,
      ...ready,
      ...monitoring,
      ...page,
      ...healthRoute({ ...machine, status }),
    },
    admitKnown({ ...machine, admitted: () => state.tick?.view?.volume?.admitted ?? [] }),
  );
  state.portFaults = await listenWhenFree(server, agentPort, signal);
  const ownServer = httpServer(decisiveRoutes(routes));
  await listenOnSocket(ownServer, paths.agentSocket);
  const controlServer = httpServer(control);
  await listenForRoot(controlServer, paths.controlSocket);
  await notifySystemd('READY=1');
  const watchdog = loopWatchdog(monotonicMs);
  // No new agent could start on a stalled disk, and this one has to keep clients away.
  const hangs = (): boolean => watchdog.isHung() && !freshness.isDiskStalled();
  const stopWatchdog = feedWatchdog({ hangs }, log);
  const stopMemoryTrim = keepMemorySmall();
  const stopPeerList = keepPeerList(
    `${paths.heartbeats}/${agentReports.barrierPeers}`,
    () => barrierPeers(link.seen(), readings.peerState().barrierNames),
    (line) => log.warn(line),
  );
  const stopKillWatch = watchKrillKill(() => {
    endSilentVolume(machine, link)
      .catch((error: unknown) =>
        log.warn(
          { error: String(error) },
          'could not stop the client of a volume that does not answer',
        ),
      )
      .finally(() => wakeUp.request());
  });
  const stopHoldWatch = watchHeldUpdate(() => wakeUp.request());
  log.info({ release: release.release }, 'agent started');
  await runLoop({
    ports,
    store: localStore(machine.local),
    clock: machine.clock,
    wakeUp,
    isStopped: () => signal.aborted,
    onProgress: watchdog.onProgress,
    onTick: (result, doing) => {
      if (doing !== state.doing) log[result.error === null ? 'info' : 'warn'](doing);
      rememberTick(state, result, doing);
      // No task runs on an old view. The history still learns of the failure.
      if (result.view === null) return void status().catch(() => undefined);
      link.announce(result.view);
      void tasks.look(result.view);
    },
  });
  freshness.close();
  stopWatchdog();
  stopMemoryTrim();
  stopPeerList();
  stopKillWatch();
  stopHoldWatch();
  services.close();
  await link.close();
  server.close();
  ownServer.close();
  controlServer.close();
  // A reboot may follow, and empty the inbox.
  await within(2000, tasks.collectEvents().then(actions.save)).catch(() => undefined);
}

function rememberTick(state: AgentState, result: Tick | FailedObservation, doing: string): void {
  state.doing = doing;
  state.observationFault =
    result.view === null ? (result.recordFault ?? fault('look-fails', doing, seeLog)) : null;
  if (result.view !== null) state.tick = result;
}

type ActingMachine = Machine & Pick<LinkPorts, 'actions'>;

const agentPorts = (
  machine: ActingMachine,
  release: InstalledRelease,
  state: Readonly<AgentState>,
  readings: Readings,
  withKrillPortTaken: NodePorts['withKrillPortTaken'],
): NodePorts & LinkPorts => ({
  ...machine,
  recruitedOver: () => state.recruitedOver,
  membership: membershipWatch({
    ...machine.peers,
    pool: machine.pool,
    monotonicMs,
    isOutdated: () => readings.peerState().isOutdated,
  }),
  withKrillPortTaken,
  isKrillPortTaken: readings.isKrillPortTaken,
  isKrillImageDamaged: readings.isKrillImageDamaged,
  lag: () => readings.peerState().lag,
  imageReload: readings.imageReload,
  clearImageReload: () => readings.setImageReload(null),
  volume: machine.files,
  nginxStatus: nginxHealth,
  images: Object.values(release.images),
  imageArchive: release.imageArchive,
});

/** Ends a silent client after Krill was killed for it. That does not help a cut-off node. */
async function endSilentVolume(
  { mount, actions }: ActingMachine,
  link: ClusterLink,
): Promise<void> {
  if (!link.majority() || !(await mount.endSilent())) return;
  actions.record(
    'volume-client-kill',
    'the volume did not answer, and Krill was killed: the volume is mounted again',
  );
}
