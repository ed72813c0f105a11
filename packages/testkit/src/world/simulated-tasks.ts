import type { Probes, TaskPorts } from '@krillmanager/agent/logic';
import { auditState } from '@krillmanager/audit/jobs/audit-state';
import type { RepositoryVersion } from '@krillmanager/core';
import {
  auditFindings,
  capabilitiesOf,
  dataPatches,
  noAudit,
  onVolume,
  readableToAll,
  rootOnly,
} from '@krillmanager/core';
import { timeInName } from '@krillmanager/host';
import { recordComparison } from '@krillmanager/storage/compare/comparison-record';
import { isFakePair } from './fake-certificates.ts';

/** The part of a simulated server that its tasks see. */
export interface TaskHost {
  readonly machine: Pick<
    TaskPorts,
    | 'role'
    | 'files'
    | 'local'
    | 'clock'
    | 'swarm'
    | 'pool'
    | 'glusterd'
    | 'containers'
    | 'brick'
    | 'storageTls'
    | 'units'
    | 'certificates'
    | 'volumeLock'
    | 'agents'
    | 'askPeer'
    | 'shared'
    | 'status'
    | 'release'
    | 'installationOf'
    | 'diskFacts'
  >;
  readonly published: () => RepositoryVersion | null;
  /** The agent's log. */
  readonly log: string[];
}

const refuse = (): never => {
  throw new Error('the simulated cluster does not have this: test it in the lab');
};

/** The ports of the agent's tasks. Programs that they start leave their records, and do no more. */
export function simulatedTaskPorts({ machine, published, log }: TaskHost): TaskPorts {
  const { files, local, clock, release } = machine;
  const ended = { exitCode: 0, stdout: '', stderr: '' };
  const probes: Omit<Probes, keyof typeof machine> = {
    resolve: async () => ['192.0.2.1'],
    reaches: async () => true,
    answers: async () => true,
    hasFreshTroubles: async () => true,
    readTimeSync: async () => ({ hasService: true, isSynchronised: true }),
    raftState: {
      rememberRoot: async () => undefined,
      hasCrashed: async () => false,
      restart: refuse,
    },
    checkReverts: async () => undefined,
    judgeServer: async () => ({}),
    isPair: isFakePair,
    countConnections: async () => 0,
    missingFiles: async () => [],
    uploadBackups: async () => ({ isEncrypted: true }),
    syncGlusterdWrites: async () => undefined,
    krillCan: async () => capabilitiesOf(dataPatches),
    krillOnBrick: { identity: async () => null, set: refuse, clear: refuse },
    rotateLogs: async () => undefined,
    requests: { look: async () => undefined, metrics: () => [] },
    firewall: { apply: async () => undefined, isLoaded: async () => true },
    accountsOf: async () => '',
    probeSelf: async () => ({ problem: null }),
    refreshParents: async () => undefined,
    served: {
      rrdp: async () => published(),
      rsync: async () => published(),
      lacksTree: async () => false,
      held: async () => null,
      health: async () => ({}),
    },
  };
  return {
    ...machine,
    ...probes,
    monotonicMs: () => clock.now(),
    say: (line) => void log.push(line),
    warn: (line) => void log.push(`! ${line}`),
    // Heartbeats need sockets.
    link: {
      follow: async () => [],
      health: () => null,
      polls: ({ swarm }) => swarm?.leader === true,
      seen: () => ({ majority: true, nodes: {} }),
      sharesTime: () => true,
    },
    backUp: async (directory) => {
      const file = `${directory}/backup-${timeInName(new Date(clock.now()))}.tgz`;
      await local.write(file, 'a backup', rootOnly);
      return 'made';
    },
    compareCopies: async () => {
      await recordComparison(local, { atMs: clock.now() });
      return ended;
    },
    audit: async () => {
      const state = await auditState(release(), probes.served);
      const record = {
        ...noAudit,
        ...auditFindings([], '', noAudit, clock.now()),
        state,
        triedAtMs: clock.now(),
      };
      await files.write(onVolume.audit, JSON.stringify(record), readableToAll);
      return ended;
    },
    uploadLogs: async () => null,
    memoryOf: async () => ({ usedBytes: 0, limitBytes: 1 }),
    obtainCertificate: async () => 'later',
    reviewHold: refuse,
  };
}
