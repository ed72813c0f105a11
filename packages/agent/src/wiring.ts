/** Connects single components of the agent to the real server. `runAgent` gives them their order. */

import { accessOf, paths, usualSettings } from '@krillmanager/core';
import { renewHintsEveryMs, volumeChanges } from '@krillmanager/health/heartbeats/volume-changes';
import { lagAfterMs } from '@krillmanager/health/lag/lag';
import { membershipWatch } from '@krillmanager/health/membership/membership-watch';
import { migrateConnections, monotonicMs } from '@krillmanager/host';
import type { Machine } from '@krillmanager/machine/machine';
import { cachedReads } from '@krillmanager/storage/volume/cached-reads';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import type { Logger } from 'pino';
import type { NodePorts } from './reconcile/node-ports.ts';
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

/** Caches the volume's files until the local brick shows a change. krillsync is told of such changes, too. */
export function watchVolume(files: Machine['files']) {
  let areBricksInSync = (): boolean => false;
  const changes = volumeChanges({
    brick: paths.brick,
    hintDirectory: paths.heartbeats,
    areBricksInSync: () => areBricksInSync(),
    monotonicMs,
  });
  const timer = setInterval(changes.renewHints, renewHintsEveryMs);
  return {
    ...cachedReads(files, changes.changedAt, monotonicMs),
    /** Until this is called, every read goes to the volume. */
    trustWhile: (condition: () => boolean): void => {
      areBricksInSync = condition;
    },
    close: (): void => {
      clearInterval(timer);
      changes.close();
    },
  };
}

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
