import { auditTasks } from '@krillmanager/audit/tasks/audit';
import { watchHold } from '@krillmanager/audit/tasks/hold';
import { checkServing } from '@krillmanager/audit/tasks/self-probe';
import { backupTasks } from '@krillmanager/backup/tasks/backups';
import type { NodeStatus } from '@krillmanager/core';
import { isPauseOn } from '@krillmanager/core';
import { checkPeers } from '@krillmanager/health/check-peers';
import { loadKrillSeen, recordKrillSeen } from '@krillmanager/health/witnesses/krill-seen';
import { askWitnesses } from '@krillmanager/health/witnesses/witnesses';
import { copyLogs, countRequests, rotateLogs } from '@krillmanager/logs/tasks';
import { routeTasks } from '@krillmanager/roas/tasks/routes';
import { absentBrickTasks } from '@krillmanager/storage/tasks/absent-brick';
import { reportAdmission } from '@krillmanager/storage/tasks/admission';
import { comparisonTasks } from '@krillmanager/storage/tasks/comparison';
import { restartGlusterd } from '@krillmanager/storage/tasks/glusterd';
import { keepHealing } from '@krillmanager/storage/tasks/healing';
import { keyTasks } from '@krillmanager/storage/tasks/keys';
import { syncKrillWrites } from '@krillmanager/storage/tasks/krill-writes';
import { prepareGluster, prepareStorage } from '@krillmanager/storage/tasks/prepare-storage';
import { revertTasks } from '@krillmanager/storage/tasks/reverts';
import { seedBrick } from '@krillmanager/storage/tasks/seed';
import { watchSplitBrain } from '@krillmanager/storage/tasks/split-brain';
import { storageTasks } from '@krillmanager/storage/tasks/storage';
import { keepSurvivorsEqual, removeOrphans } from '@krillmanager/storage/tasks/survivors';
import { watchVolumeClient } from '@krillmanager/storage/tasks/volume-client';
import type { Task } from '@krillmanager/tasks';
import { nodeChooser, scheduler } from '@krillmanager/tasks';
import { acmeTasks } from '@krillmanager/tls/tasks/acme';
import { renewCertificates } from '@krillmanager/tls/tasks/certificates';
import { followOwnCertificate } from '@krillmanager/tls/tasks/own-certificate';
import { checkServedCertificate } from '@krillmanager/tls/tasks/served-certificate';
import { eventCollector } from '../events/collect-events.ts';
import type { View } from '../reconcile/view.ts';
import { publisherMetrics } from '../status/publisher-metrics.ts';
import { keepCommands, keepEvents } from './events.ts';
import { addToHistory, keepHistory, loadHistory } from './history.ts';
import { checkKrillService } from './krill/docker.ts';
import { recordKrillExit } from './krill/krill-exit.ts';
import { checkKrillFiles } from './krill/krill-files.ts';
import { checkKrillMemory } from './krill/krill-memory.ts';
import { checkKrillPort } from './krill/krill-port.ts';
import { checkKrillReport } from './krill/krill-report.ts';
import { watchPublishers } from './krill/publishers.ts';
import { keepLink } from './link.ts';
import { pruneRecords } from './prune.ts';
import { checkAccounts } from './server/accounts.ts';
import { checkAddress } from './server/address.ts';
import { checkBlockedClients } from './server/blocked-clients.ts';
import { checkClock, markClockUnverified } from './server/clock.ts';
import { checkClosedPorts } from './server/closed-ports.ts';
import { checkDisks } from './server/disks.ts';
import { keepFirewall } from './server/firewall.ts';
import { checkImages } from './server/images.ts';
import { keepPaths } from './server/paths.ts';
import { followRelease, readInstallation } from './server/release.ts';
import { restartDocker } from './server/restart-docker.ts';
import {
  checkDocker,
  checkGluster,
  checkMemoryAndClock,
  checkSwarmLock,
} from './server/server-checks.ts';
import { resolveOrigins } from './serving/origins.ts';
import { fetchPeerCertificate } from './serving/peer-certificate.ts';
import { checkRsyncConnections, checkRsyncTree } from './serving/rsync.ts';
import { checkRsyncModules } from './serving/rsync-modules.ts';
import { checkServingPorts } from './serving/serving-ports.ts';
import { limitUnsentData } from './serving/unsent-data.ts';
import { checkSettings } from './settings.ts';
import { checkSwarmReplication } from './swarm/swarm-replication.ts';
import { repairSwarmState } from './swarm/swarm-state.ts';
import type { TaskPorts } from './task-ports.ts';

/** All that the agent does beside its loop. `status` shows faults and notes in this order. */
const allTasks: readonly ((ports: TaskPorts) => Task<View> | readonly Task<View>[])[] = [
  checkAddress,
  keepPaths,
  checkClock,
  checkMemoryAndClock,
  checkDocker,
  restartDocker,
  checkSwarmLock,
  checkImages,
  checkServingPorts,
  limitUnsentData,
  repairSwarmState,
  checkSwarmReplication,
  recordKrillSeen,
  askWitnesses,
  checkKrillService,
  checkKrillPort,
  keepLink,
  checkPeers,
  checkClosedPorts,
  reportAdmission,
  prepareStorage,
  storageTasks,
  checkGluster,
  restartGlusterd,
  keepHealing,
  absentBrickTasks,
  watchVolumeClient,
  seedBrick,
  watchSplitBrain,
  keepSurvivorsEqual,
  removeOrphans,
  revertTasks,
  comparisonTasks,
  keyTasks,
  auditTasks,
  routeTasks,
  watchHold,
  watchPublishers,
  checkRsyncTree,
  checkRsyncConnections,
  checkRsyncModules,
  checkServing,
  resolveOrigins,
  checkDisks,
  renewCertificates,
  followOwnCertificate,
  acmeTasks,
  fetchPeerCertificate,
  checkServedCertificate,
  keepFirewall,
  checkBlockedClients,
  rotateLogs,
  copyLogs,
  countRequests,
  backupTasks,
  checkAccounts,
  checkSettings,
  syncKrillWrites,
  checkKrillFiles,
  checkKrillMemory,
  recordKrillExit,
  checkKrillReport,
  followRelease,
  keepHistory,
  keepEvents,
  keepCommands,
  pruneRecords,
];

type AgentPorts = Omit<TaskPorts, 'isChosen' | 'collectEvents'>;

/** The ports without which the tasks cannot run, but their findings can be read. */
type RunPorts = 'status' | 'release' | 'isDegraded' | 'hasShutOut' | 'link';

/**
 * The scheduler of one agent, on a real server or on a simulated one. It has no task before
 * `startTasks`: tasks use the node's status, and that shows what the scheduler has collected.
 */
export function openTasks(
  ports: Omit<AgentPorts, RunPorts> & { readonly link: Omit<TaskPorts['link'], 'follow'> },
) {
  const { actions, clock } = ports;
  const isChosen = nodeChooser(ports.link, ports.monotonicMs, () => ports.link.health()?.shutOut());
  const { add, poll, findings, metrics } = scheduler<View>([], { ...ports, isChosen });
  return {
    add,
    poll,
    isChosen,
    collectEvents: eventCollector(ports),
    metrics: () => [...metrics(), ...actions.metrics(), ...publisherMetrics(ports.publishers())],
    /** Their part of the node's status. */
    sources: () => {
      const { faults, notes, status } = findings();
      const storage = ports.storageState();
      const installation = ports.installation();
      const pause = actions.pause();
      return {
        faults: [...faults, ...actions.faults()],
        notes,
        fields: {
          audit: null,
          ...status,
          ...(installation && { installation }),
          ...(pause && isPauseOn(pause, clock.now()) && { pause }),
          servingSinceMs: ports.history()?.servingSinceMs ?? clock.now(),
        },
        storage: storage.health,
        copyCount: storage.replicaCount,
        foreign: ports.peerState().isForeign,
        renewAtMs: ports.renewAtMs(),
        hold: ports.holdReview(),
      };
    },
    /** Takes each status that anybody asks for. */
    recordStatus: (status: NodeStatus): void => {
      ports.setNodeFaults(status.faults ?? []);
      addToHistory(status, ports);
    },
  };
}

export type Tasks = ReturnType<typeof openTasks>;

/** Each task runs from the next observation on. */
export async function startTasks(
  { add, isChosen, collectEvents }: Tasks,
  agentPorts: AgentPorts,
): Promise<void> {
  const ports = { ...agentPorts, isChosen, collectEvents };
  // These come before the agent answers: a master may call at once, and a release that is being
  // tried must not look like a good one. Their tasks report a failure.
  const startupSteps =
    ports.role === 'member'
      ? [markClockUnverified, prepareGluster, readInstallation, loadKrillSeen]
      : [readInstallation];
  for (const step of [...startupSteps, loadHistory]) await step(ports).catch(() => undefined);
  // The job of a former agent may have spent a budget.
  await collectEvents();
  if (ports.role === 'member') ports.actions.awaitPeers(true);
  for (const task of allTasks.flatMap((make) => make(ports))) add(task);
}
