import type { Probes, Readings, TaskPorts } from '@krillmanager/agent/logic';
import { capabilitiesOf, dataPatches, systemAccounts, unsentBytes } from '@krillmanager/core';
import { keyStore } from '@krillmanager/storage/keys/key-store';
import { isFakePair } from './fake-certificates.ts';

/** The part of a simulated server that its tasks see. */
export interface TaskHost {
  readonly machine: Pick<
    TaskPorts,
    | 'actions'
    | 'role'
    | 'files'
    | 'local'
    | 'clock'
    | 'swarm'
    | 'pool'
    | 'mount'
    | 'glusterd'
    | 'containers'
    | 'brick'
    | 'storageTls'
    | 'units'
    | 'certificates'
    | 'volumeLock'
    | 'agents'
    | 'askPeer'
    | 'askServerPair'
    | keyof Readings
    | 'status'
    | 'release'
    | 'installationOf'
    | 'diskFacts'
    | 'inspectPaths'
    | 'served'
    | 'brickSeed'
    | 'jobs'
    | 'listening'
    | 'routes'
    | 'memoryBytes'
    | 'brickState'
    | 'tryImage'
    | 'cleartextOf'
  >;
  /** The agent's log. */
  readonly log: string[];
}

const refuse = (): never => {
  throw new Error('the simulated cluster does not have this: test it in the lab');
};

/** The simulated Krill has no private keys. The model of bricks has them. */
export const withoutKeys = ({ local }: Pick<TaskPorts, 'local'>): TaskPorts['keys'] => ({
  openStore: async () => keyStore(local, 'simulated'),
  brickFiles: { list: async () => [], read: async () => null },
  hasDataBrick: async () => null,
  findCopies: async () => new Map(),
  handOver: async () => undefined,
  ...{
    changedAt: refuse,
    fingerprint: refuse,
    findMissing: refuse,
    listOn: refuse,
    fetchFrom: refuse,
    dropOn: refuse,
  },
});

/** The ports of the agent's tasks. */
export function simulatedTaskPorts({
  machine,
  log,
}: TaskHost): Omit<TaskPorts, 'isChosen' | 'collectEvents'> {
  const { clock } = machine;
  const probes: Omit<Probes, keyof typeof machine> = {
    resolve: async () => ['192.0.2.1'],
    reaches: async () => true,
    listenerUids: async () => [],
    answers: async () => true,
    hasFreshTroubles: async () => true,
    readSupervisorActions: async () => [],
    readTimeSync: async () => ({ hasService: true, isSynchronised: true }),
    dockerUnit: { hasFailed: async () => false, stop: refuse, start: refuse },
    raftState: {
      saveRoot: async () => undefined,
      hasCrashed: async () => false,
      restart: refuse,
    },
    checkReverts: async () => null,
    admissionFaults: () => [],
    findBricks: async () => ({ running: new Map(), absent: new Map() }),
    judgeServer: async () => ({}),
    isPair: isFakePair,
    countConnections: async () => 0,
    sysctl: { read: async () => unsentBytes, write: refuse },
    missingFiles: async () => [],
    uploadBackups: async () => ({ isOffSite: true, notes: [] }),
    clusterOfArchive: async () => null,
    syncGlusterdWrites: async () => undefined,
    backlog: { hasAtLeast: async () => false, orderFullHeals: refuse },
    setHealSweeps: async () => false,
    readClientMemory: async () => ({ bytes: null, limitBytes: null }),
    stopKrill: refuse,
    readKrillPhase: async () => undefined,
    krillCan: async () => capabilitiesOf(dataPatches),
    krillOnBrick: { identity: async () => null, isSet: refuse, set: refuse, clear: refuse },
    rotateLogs: async () => undefined,
    requests: { poll: async () => undefined, metrics: () => [] },
    readFirewalls: async () => ({ chains: [], server: { addresses: [], interfaces: [] } }),
    firewall: { apply: async () => undefined, isLoaded: async () => true },
    accountsOf: async () => systemAccounts.map(({ name, id }) => `${name}:x:${id}`).join('\n'),
    repairPermissions: async () => ({}),
    refreshParents: async () => undefined,
  };
  return {
    ...machine,
    ...probes,
    keys: withoutKeys(machine),
    monotonicMs: () => clock.now(),
    isDegraded: () => false,
    hasShutOut: () => false,
    log: (line) => void log.push(line),
    warn: (line) => void log.push(`! ${line}`),
    // Heartbeats need sockets.
    link: {
      follow: async () => [],
      health: () => null,
      seen: () => ({ majority: true, nodes: {} }),
      sharesTime: () => true,
    },
    memoryOf: async () => ({ usedBytes: 0, limitBytes: Number.POSITIVE_INFINITY }),
    obtainCertificate: async () => 'later',
  };
}
