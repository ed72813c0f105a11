/** Connects the routes to the agent's parts, and says which caller gets which routes. */
import { hostname } from 'node:os';
import { agentPort, ownAddress } from '@krillmanager/core';
import { barrierNameIn } from '@krillmanager/health/heartbeats/barrier-peers';
import { reportSighting } from '@krillmanager/health/witnesses/krill-seen';
import { floatingAddresses, monotonicMs, readServedVersion } from '@krillmanager/host';
import { askPlain } from '@krillmanager/peers/plain-port';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import { krillImagePath, krillImageRoute } from '@krillmanager/trial/try-image';
import { historySchema } from '../status/history.ts';
import { readSyncHealth } from '../status/serving-watch.ts';
import { admitKnown, knownCallers } from './admit-known.ts';
import type { AgentParts } from './agent-parts.ts';
import { agentRoutes, decisiveRoutes } from './agent-routes.ts';
import { readDrainSafety } from './agent-status.ts';
import { clusterRoutes } from './cluster-routes.ts';
import { controlRoutes } from './control-routes.ts';
import { healthRoute } from './health-route.ts';
import { krillMetrics } from './metrics/krill-metrics.ts';
import { monitoringRoutes } from './metrics/monitoring-routes.ts';
import { serviceUsage } from './metrics/service-usage.ts';
import { readyRoute } from './ready-route.ts';
import { httpServer } from './serve.ts';
import { statusPage } from './status-page/status-page.ts';

export function routesByCaller(parts: AgentParts) {
  const { machine, release, readings, wakeUp, link, reverts, probes, freshness, tasks } = parts;
  const node = nodeRoutes(parts);
  const control = controlRoutes(machine.actions, tasks.collectEvents, machine.clock, (ip) =>
    link.health()?.readmit(ip),
  );
  return {
    /** Port 9655, without TLS. */
    plain: {
      ...node,
      ...readinessRoute(parts),
      ...metricsRoutes(parts),
      ...pageRoutes(parts),
      ...healthRoute({ ...machine, status: parts.status }),
    },
    /** The socket for every account on this server. */
    local: decisiveRoutes(node),
    /** The socket for root. */
    root: control,
    /** Port 9654, behind mutual TLS. */
    peers: {
      ...clusterRoutes(machine, release, {
        ...decisiveRoutes(node),
        ...control,
        '/serving': async () => ({ status: 200, body: await freshness.report() }),
      }),
      ...reverts.routes,
      ...parts.admission.routes,
      [krillImagePath]: krillImageRoute(
        () => probes.tryImage('krill'),
        () => {
          readings.setImageSuspect(true);
          wakeUp.request();
        },
      ),
    },
  };
}

/** They do not listen yet. The server for peers belongs to the cluster's link. */
export function agentServers(
  { machine, state }: AgentParts,
  routes: ReturnType<typeof routesByCaller>,
) {
  const access = { ...machine, admitted: () => state.tick?.view?.volume?.admitted ?? [] };
  return {
    plain: httpServer(routes.plain, admitKnown(access), knownCallers(access)),
    local: httpServer(routes.local),
    root: httpServer(routes.root),
  };
}

const nodeRoutes = ({ machine, release, state, readings, wakeUp, link, status }: AgentParts) =>
  agentRoutes({
    machine,
    release: release.release,
    wakeUp,
    status,
    doing: () => state.doing,
    heartbeats: async () => ({
      ...link.seen(),
      cluster: state.tick?.view?.localState.cluster ?? null,
      serves: await readServedVersion(),
      hostname: hostname(),
      floating: floatingAddresses(),
      pause: machine.actions.pause(),
      ...reportSighting(readings.krillSighting(), monotonicMs()),
      barrierName: barrierNameIn(await readSyncHealth(), machine.clock.now()),
    }),
    spare: () => readDrainSafety(machine, state.tick),
  });

const readinessRoute = ({
  machine,
  state,
  readings,
  serving,
  link,
  freshness,
  status,
}: AgentParts) =>
  readyRoute({
    serving,
    status,
    view: () => state.tick?.view ?? null,
    isForeign: () => readings.peerState().isForeign,
    isCutOff: link.isCutOff,
    isDrainedByPeers: () => link.health()?.isDrained() === true,
    isDiskStalled: readings.isDiskStalled,
    // On a stalled disk, the last status may be old.
    faults: () => [
      ...freshness.faults(),
      ...readings.nodeFaults().filter(({ code }) => code !== 'node-aside'),
    ],
    doing: () => state.doing,
    clock: machine.clock,
  });

const metricsRoutes = ({
  machine,
  release,
  state,
  readings,
  link,
  probes,
  tasks,
  status,
}: AgentParts) =>
  monitoringRoutes({
    status,
    settings: () => state.tick?.view.localState.settings ?? null,
    refreshed: release.refreshed,
    others: () => link.seen().nodes,
    disks: readings.disks,
    copies: () => readings.storageState().bricks,
    usage: serviceUsage,
    requests: probes.requests,
    tasks: () => [...tasks.metrics(), ...(link.health()?.metrics() ?? [])],
    krill: krillMetrics(machine.local, keptContext()),
    clock: machine.clock,
  });

function pageRoutes({ machine, release, state, readings }: AgentParts) {
  const nodes = () => state.tick?.view.localState.settings?.nodes ?? [];
  return statusPage({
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
}
