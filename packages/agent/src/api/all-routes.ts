/** Connects the routes to the agent's components, and says which caller gets which routes. */

import { hostname } from 'node:os';
import { agentPort, ownAddress } from '@krillmanager/core';
import { barrierNameIn } from '@krillmanager/health/heartbeats/barrier-peers';
import { reportLastSeen } from '@krillmanager/health/witnesses/krill-seen';
import { floatingAddresses, monotonicMs, type Route, readServedVersion } from '@krillmanager/host';
import { askPlain } from '@krillmanager/peers/plain-port';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import { historySchema } from '../status/history.ts';
import { readSyncHealth } from '../status/serving-watch.ts';
import type { Agent } from '../tasks/agent.ts';
import { allSubjects } from '../tasks/all-subjects.ts';
import { admitKnown, knownCallers } from './admit-known.ts';
import { agentRoutes, decisiveRoutes } from './agent-routes.ts';
import { readDrainSafety } from './agent-status.ts';
import { controlRoutes } from './control-routes.ts';
import { healthRoute } from './health-route.ts';
import { krillMetrics } from './metrics/krill-metrics.ts';
import { monitoringRoutes } from './metrics/monitoring-routes.ts';
import { serviceUsage } from './metrics/service-usage.ts';
import { readyRoute } from './ready-route.ts';
import { httpServer, type Routes, send } from './serve.ts';
import { readServerPair } from './server-pair.ts';
import { statusPage } from './status-page/status-page.ts';

export function routesByCaller(agent: Agent) {
  const { actions, clock, link, freshness, tasks } = agent;
  const node = nodeRoutes(agent);
  const control = controlRoutes(actions, tasks.collectEvents, clock, (ip) =>
    link.health()?.readmit(ip),
  );
  return {
    /** Port 9655, without TLS. */
    plain: {
      ...node,
      ...readinessRoute(agent),
      ...metricsRoutes(agent),
      ...pageRoutes(agent),
      ...healthRoute(agent),
    },
    /** The socket for every account on this server. */
    local: decisiveRoutes(node),
    /** The socket for root. */
    root: control,
    /** Port 9654, behind mutual TLS. */
    peers: clusterRoutes(agent, {
      ...decisiveRoutes(node),
      ...control,
      '/serving': async () => ({ status: 200, body: await freshness.report() }),
    }),
  };
}

/** Creates three HTTP servers, which do not listen yet. The fourth, for other nodes, is opened by `clusterLink`. */
export function agentServers(agent: Agent, routes: ReturnType<typeof routesByCaller>) {
  const access = { ...agent, admitted: () => agent.state.tick?.view?.volume?.admitted ?? [] };
  return {
    plain: httpServer(routes.plain, admitKnown(access), knownCallers(access)),
    local: httpServer(routes.local),
    root: httpServer(routes.root),
  };
}

function nodeRoutes(agent: Agent) {
  const { state, wakeUp, link, status } = agent;
  return agentRoutes({
    machine: agent,
    release: agent.installedRelease.release,
    wakeUp,
    status,
    copies: async () => {
      const mount = state.tick?.view.mount;
      if (mount === undefined) return null;
      return { copies: mount.answering ? await agent.mount.connectedBricks() : [] };
    },
    doing: () => state.doing,
    heartbeats: async () => ({
      ...link.seen(),
      cluster: state.tick?.view?.localState.cluster ?? null,
      serves: await readServedVersion(),
      hostname: hostname(),
      floating: floatingAddresses(),
      pause: agent.actions.pause(),
      ...reportLastSeen(state.krillLastSeen, monotonicMs()),
      barrierName: barrierNameIn(await readSyncHealth(), agent.clock.now()),
    }),
    spare: () => readDrainSafety(agent, state.tick),
  });
}

const readinessRoute = ({ state, serving, link, freshness, status, clock }: Agent) =>
  readyRoute({
    serving,
    status,
    view: () => state.tick?.view ?? null,
    isForeign: () => state.peerVerdict.isForeign,
    isCutOff: link.isCutOff,
    isDrainedByPeers: () => link.health()?.isDrained() === true,
    isDiskStalled: () => state.isDiskStalled,
    // On a stalled disk, the last status may be old.
    faults: () => [
      ...freshness.faults(),
      ...state.nodeFaults.filter(({ code }) => code !== 'node-aside'),
    ],
    doing: () => state.doing,
    clock,
  });

const metricsRoutes = ({ state, link, tasks, logs, ...agent }: Agent) =>
  monitoringRoutes({
    ...agent,
    settings: () => state.tick?.view.localState.settings ?? null,
    refreshed: agent.installedRelease.refreshed,
    others: () => link.seen().nodes,
    disks: () => state.disks,
    copies: () => state.storage.bricks,
    usage: serviceUsage,
    requests: logs.requests,
    tasks: () => [...tasks.metrics(), ...(link.health()?.metrics() ?? [])],
    krill: krillMetrics(agent.local, keptContext()),
  });

function pageRoutes({ state, clock, addresses, agents, installedRelease }: Agent) {
  const nodes = () => state.tick?.view.localState.settings?.nodes ?? [];
  return statusPage({
    nodes,
    templates: installedRelease.templates,
    clock,
    doing: () => state.doing,
    self: () => ownAddress(nodes(), addresses()),
    status: async (ip) => (await agents.plainStatus(ip))?.unverified ?? null,
    history: async (ip) =>
      (await askPlain(historySchema, ip, agentPort, '/history'))?.unverified ?? null,
    ownHistory: () => state.history,
  });
}

/** What the agent answers to other nodes on port 9654, behind mutual TLS. */
const clusterRoutes = (agent: Agent, answers: Routes): Readonly<Record<string, Route>> =>
  Object.fromEntries([
    ...Object.entries<Routes[string]>({
      ...answers,
      '/server-pair': async () => ({ status: 200, body: await readServerPair(agent.files) }),
    }).map(([path, route]): [string, Route] => [
      path,
      async (query, response) => send(response, await route(query), false),
    ]),
    ...allSubjects.flatMap(({ routes }) => Object.entries(routes?.(agent) ?? {})),
  ]);
