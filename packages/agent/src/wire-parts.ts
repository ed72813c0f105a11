/** Connects single parts of the agent to the real server. `runAgent` gives them their order. */
import { agentReports, paths, usualSettings } from '@krillmanager/core';
import { barrierPeers, keepPeerList } from '@krillmanager/health/heartbeats/barrier-peers';
import { renewHintsEveryMs, volumeChanges } from '@krillmanager/health/heartbeats/volume-changes';
import { lagAfterMs } from '@krillmanager/health/lag/lag';
import { membershipWatch } from '@krillmanager/health/membership/membership-watch';
import { reportedNames } from '@krillmanager/health/peer-table';
import { type InstalledRelease, monotonicMs } from '@krillmanager/host';
import { cachedReads } from '@krillmanager/storage/volume/cached-reads';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import type { Logger } from 'pino';
import type { AgentParts, AgentState } from './api/agent-parts.ts';
import type { Machine } from './machine/machine.ts';
import type { NodePorts } from './reconcile/node-ports.ts';
import { watchKrillKill } from './reconcile/watch-reports.ts';
import { nginxHealth } from './status/ask-nginx.ts';
import { greetRsyncd } from './status/served-content.ts';
import { serviceChecks, watchServices } from './status/service-health.ts';
import { readSyncHealth, servingWatch } from './status/serving-watch.ts';
import type { Readings } from './tasks/readings.ts';

/** Asks the serving stack as a client does, and checks the health of its containers by the answers. */
export function watchServing(adapters: Machine, state: Readonly<AgentState>, readings: Readings) {
  const settings = () => state.tick?.view.localState.settings ?? null;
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
  return { serving, services: watchServices(adapters.containers, checks) };
}

/** The volume's files, which are read again only after a change. krillsync learns of changes, too. */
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

export const loopPorts = (
  machine: AgentParts['machine'],
  release: InstalledRelease,
  readings: Readings,
): Omit<NodePorts, 'withKrillPortTaken'> => ({
  ...machine,
  membership: membershipWatch({
    ...machine.peers,
    peerTable: readings.peerTable,
    pool: machine.pool,
    monotonicMs,
    isOutdated: () => readings.peerState().isOutdated,
  }),
  lag: () => readings.peerState().lag,
  release: () => release.release,
  peerCertificate: readings.peerCertificate,
  imageReload: readings.imageReload,
  clearImageReload: () => readings.setImageReload(null),
  volume: machine.files,
  nginxStatus: nginxHealth,
  images: Object.values(release.images),
  imageArchive: release.imageArchive,
});

/** @returns a function that stops it */
export const keepBarrierPeers = ({ link, readings }: AgentParts, warn: (line: string) => void) =>
  keepPeerList(
    `${paths.heartbeats}/${agentReports.barrierPeers}`,
    () => barrierPeers(link.seen(), reportedNames(readings.peerTable, 'barrierName')),
    warn,
  );

/**
 * Ends a silent client after Krill was killed for it. That does not help a cut-off node.
 * @returns a function that stops the watch
 */
export function watchSilentVolume({ machine, link, wakeUp }: AgentParts, logger: Logger) {
  const endSilentVolume = async (): Promise<void> => {
    if (!link.majority() || !(await machine.mount.endSilent())) return;
    machine.actions.record(
      'volume-client-kill',
      'the volume did not answer, and Krill was killed: the volume is mounted again',
    );
  };
  return watchKrillKill(() => {
    endSilentVolume()
      .catch((error: unknown) =>
        logger.warn(
          { error: String(error) },
          'could not stop the client of a volume that does not answer',
        ),
      )
      .finally(() => wakeUp.request());
  });
}
