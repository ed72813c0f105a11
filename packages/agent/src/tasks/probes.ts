import { totalmem } from 'node:os';
import { join } from 'node:path';
import { clusterOfArchive } from '@krillmanager/backup/retention/archive-origin';
import { cleartextOf } from '@krillmanager/backup/retention/cleartext-remote';
import { uploadBackups } from '@krillmanager/backup/retention/off-site';
import type { Release, ServiceName } from '@krillmanager/core';
import { capabilitiesOf, onVolume, paths } from '@krillmanager/core';
import { readKrillPhase } from '@krillmanager/health/failover/krill-calls';
import type { FirewallRequest, FirewallScope } from '@krillmanager/host';
import {
  allListeningPorts,
  applyClusterPorts,
  brickState,
  countConnections,
  diskFacts,
  hasClusterTable,
  inspectPaths,
  installationOf,
  installedRelease,
  listenerUids,
  ownIpv4Routes,
  planClusterPorts,
  type RepairRequest,
  readForeignFirewalls,
  readTimeSync,
  resolveName,
  runCommand,
  sysctl,
  tcpAnswers,
  tcpReaches,
} from '@krillmanager/host';
import { krillApi, throughNginx } from '@krillmanager/krill-api';
import { logRotation } from '@krillmanager/logs/log-rotation';
import { requestCounts } from '@krillmanager/logs/request-counts';
import { healBacklog } from '@krillmanager/storage/brick/heal-backlog';
import { synchronousDirectories } from '@krillmanager/storage/brick/synchronous-directories';
import { syncGlusterdWrites } from '@krillmanager/storage/glusterd/glusterd-options';
import { setHealSweeps } from '@krillmanager/storage/glusterd/heal-sweeps';
import { survivorPorts } from '@krillmanager/storage/survivors/running-bricks';
import type { StorageTaskPorts } from '@krillmanager/storage/tasks/ports';
import { readClientMemory } from '@krillmanager/storage/volume/client-memory';
import { isPair } from '@krillmanager/tls/certificates/compare-certificates';
import { judgeServer } from '@krillmanager/tls/certificates/judge-pair';
import { missingFiles } from '@krillmanager/trial/missing-files';
import { tryImage } from '@krillmanager/trial/try-image';
import { stopKrill } from '../cluster/stop-krill.ts';
import { readSupervisorActions } from '../events/collect-events.ts';
import type { Machine } from '../machine/machine.ts';
import { repairPermissionsJob } from '../machine/permissions-job.ts';
import { hasFreshTroubles } from '../status/supervisor-reports.ts';
import { dockerUnit } from './server/docker-unit.ts';
import { raftState } from './swarm/raft-state.ts';

/** What only tasks ask of the real server. simulation/src/simulated-tasks.ts has their fakes. */
export const openProbes = (
  machine: Machine,
  release: Release,
  checkReverts: StorageTaskPorts['checkReverts'],
  admissionFaults: StorageTaskPorts['admissionFaults'],
) => ({
  askPeer: machine.peers.report,
  askServerPair: machine.peers.serverPair,
  listenerUids,
  listening: allListeningPorts,
  routes: ownIpv4Routes,
  memoryBytes: totalmem,
  brickState: () => brickState(paths.brick),
  tryImage: (service: ServiceName) => tryImage(machine.containers, service, release),
  resolve: resolveName,
  reaches: tcpReaches,
  answers: tcpAnswers,
  hasFreshTroubles,
  readSupervisorActions,
  readTimeSync,
  dockerUnit: dockerUnit(),
  raftState: raftState(machine.local),
  checkReverts,
  admissionFaults,
  findBricks: survivorPorts(machine).find,
  judgeServer,
  isPair,
  countConnections,
  sysctl,
  diskFacts,
  inspectPaths,
  repairPermissions: (request: RepairRequest) => machine.jobs.run(repairPermissionsJob, request),
  missingFiles,
  installationOf,
  uploadBackups,
  cleartextOf,
  clusterOfArchive,
  syncGlusterdWrites,
  backlog: healBacklog(),
  setHealSweeps: (interval: 'usual' | 'hourly') => setHealSweeps(machine.local, interval),
  readClientMemory,
  stopKrill,
  readKrillPhase,
  krillCan: async () => capabilitiesOf((await installedRelease()).krillPatches),
  krillOnBrick: synchronousDirectories(join(paths.brick, onVolume.krill)),
  rotateLogs: logRotation(machine),
  requests: requestCounts(machine.clock),
  readFirewalls: readForeignFirewalls,
  firewall: {
    apply: async (scope: FirewallScope, wanted: FirewallRequest) =>
      applyClusterPorts(await planClusterPorts(scope, wanted)),
    isLoaded: hasClusterTable,
  },
  /** Lines as in /etc/passwd, also from a directory service. Exit code 2: there is no such account. */
  accountsOf: async (ids: readonly string[]): Promise<string> =>
    (await runCommand(['getent', 'passwd', ...ids], { accept: [2] })).stdout,
  refreshParents: async (ca: string): Promise<void> => {
    await krillApi(throughNginx(machine.files)).sync(ca, 'parents');
  },
});

export type Probes = ReturnType<typeof openProbes>;
