/** Connects single components of the agent to the real server. `openAgent` gives them their order. */

import { accessOf, paths, usualSettings } from '@krillmanager/core';
import { lagAfterMs } from '@krillmanager/health/lag/lag';
import { membershipWatch } from '@krillmanager/health/membership/membership-watch';
import { migrateConnections, monotonicMs, type Route } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import type { Logger } from 'pino';
import type { NodePorts } from './reconcile/node-ports.ts';
import type { View } from './reconcile/view.ts';
import { nginxHealth } from './status/ask-nginx.ts';
import { greetRsyncd } from './status/served-content.ts';
import { serviceChecks, watchServices } from './status/service-health.ts';
import { readSyncHealth, servingWatch } from './status/serving-watch.ts';
import type { Agent } from './tasks/agent.ts';
import { type AgentState, loopState } from './tasks/state.ts';

/** Asks the serving stack as a client does, and checks the health of its containers by the answers. */
export function watchServing(adapters: Machine, state: Readonly<AgentState>) {
  const settings = () => state.tick?.view.localState.settings ?? null;
  const serving = servingWatch(adapters, keptContext(), () =>
    (state.peerVerdict.lag?.forMs ?? 0) < lagAfterMs ? state.publishers : null,
  );
  const readContent = async (currentSettings = settings()) =>
    currentSettings && serving.readContent(currentSettings);
  const checks = serviceChecks({
    readContent,
    nginxHealth,
    greetRsyncd: (timeoutMs) => greetRsyncd((settings() ?? usualSettings).ports.rsync, timeoutMs),
    readSyncHealth,
  });
  return { serving, services: watchServices(adapters.containers, checks) };
}

/** @param routes what the cluster's port answers, once a task has opened it */
export const taskPorts = (agent: Agent, routes: Readonly<Record<string, Route>>) => ({
  ...agent,
  link: { ...agent.link, follow: (view: View) => agent.link.follow(view, routes) },
  isDegraded: () => (agent.link.health()?.faults().length ?? 0) > 0,
  hasShutOut: () => Boolean(agent.link.health()?.shutOut()),
  release: () => agent.installedRelease.release,
});

export const loopPorts = (agent: Agent): NodePorts => ({
  ...agent,
  ...loopState(agent.state),
  membership: membershipWatch({
    ...agent.peers,
    peerTable: agent.state.peerTable,
    pool: agent.pool,
    monotonicMs,
    isOutdated: () => agent.state.peerVerdict.isOutdated,
  }),
  withKrillPortTaken: agent.link.withKrillPortTaken,
  release: () => agent.installedRelease.release,
  volume: agent.files,
  nginxStatus: nginxHealth,
  images: Object.values(agent.installedRelease.images),
  imageArchive: agent.installedRelease.imageArchive,
});

/** The directories and the kernel setting that the containers need. */
export async function prepareHost({ local }: Machine, logger: Logger): Promise<void> {
  await local.directory(paths.supervisor, accessOf(paths.supervisor));
  await local.directory(paths.heartbeats, accessOf(paths.heartbeats));
  // The agent also has to run on a disk that has become read-only.
  await local
    .directory(paths.messages, accessOf(paths.messages))
    .catch((error: unknown) => logger.warn(String(error)));
  const migrates = await migrateConnections().catch((error: unknown) => String(error));
  if (migrates !== true)
    logger.warn({ migrates }, 'a replaced NGINX or rsyncd may reset connections');
}
