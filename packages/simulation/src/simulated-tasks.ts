import type { TaskPorts } from '@krillmanager/agent/logic';
import { capabilitiesOf, dataPatches, systemAccounts, unsentBytes } from '@krillmanager/core';
import type { Machine } from '@krillmanager/machine/machine';
import { keyStore } from '@krillmanager/storage/keys/key-store';
import { isFakePair } from './fake-certificates.ts';
import type { SimulatedServer } from './simulated-server.ts';

export const refuse = (): never => {
  throw new Error('the simulated cluster does not have this: test it in the lab');
};

/** The simulated Krill has no private keys. The model of bricks has them. */
const withoutKeys = ({ local }: Pick<TaskPorts, 'local'>): TaskPorts['keys'] => ({
  openStore: async () => keyStore(local, 'simulated'),
  brickFiles: { list: async () => [], read: async () => null },
  hasDataBrick: async () => null,
  findCopies: async () => new Map(),
  handOver: async () => undefined,
  ...{
    changedAt: refuse,
    fingerprint: refuse,
    listUnequal: refuse,
    findMissing: refuse,
    hasSecondSigner: refuse,
    listOn: refuse,
    fetchFrom: refuse,
    dropOn: refuse,
  },
});

type Groups =
  | 'keys'
  | 'storage'
  | 'docker'
  | 'krill'
  | 'tls'
  | 'logs'
  | 'offSite'
  | 'server'
  | 'network'
  | 'firewall'
  | 'survivors';

/** The groups of adapters that the agent and the commands of a simulated server share. */
export const simulatedAdapters = (node: SimulatedServer): Pick<Machine, Groups> => ({
  keys: withoutKeys(node),
  survivors: {
    find: async () => ({ running: new Map(), absent: new Map() }),
    countConnected: refuse,
    ...{ list: refuse, findDamaged: refuse, pack: refuse, change: refuse, stopKrill: refuse },
  },
  storage: {
    brickState: async () => node.ownBrick.state(),
    backlog: { hasAtLeast: async () => false, orderFullHeals: refuse },
    setHealSweeps: async () => false,
    syncGlusterdWrites: async () => undefined,
    readClientMemory: async () => ({ bytes: null, limitBytes: null }),
    krillOnBrick: { identity: async () => null, isSet: refuse, set: refuse, clear: refuse },
  },
  docker: {
    unit: { hasFailed: async () => false, stop: refuse, start: refuse },
    raftState: { saveRoot: async () => undefined, hasCrashed: async () => false, restart: refuse },
    memoryOf: async () => ({ usedBytes: 0, limitBytes: Number.POSITIVE_INFINITY }),
  },
  krill: {
    stop: refuse,
    readPhase: async () => undefined,
    capabilities: async () => capabilitiesOf(dataPatches),
    hasFreshTroubles: async () => true,
    readSupervisorActions: async () => [],
    refreshParents: async () => undefined,
  },
  tls: {
    obtainCertificate: async () => 'later',
    judgeServer: async () => ({}),
    isPair: isFakePair,
  },
  logs: {
    rotate: async () => undefined,
    requests: { poll: async () => undefined, metrics: () => [] },
  },
  offSite: {
    uploadBackups: async () => ({ isOffSite: true, notes: [] }),
    cleartextOf: node.cleartextOf,
    clusterOfArchive: async () => null,
  },
  server: {
    memoryBytes: () => node.memoryBytes,
    readTimeSync: async () => ({ hasService: true, isSynchronised: true }),
    sysctl: { read: async () => unsentBytes, write: refuse },
    diskFacts: async () => [{ ...node.disk, freeInodes: 1, totalInodes: 1 }],
    inspectPaths: async () => node.pathProblems,
    repairPermissions: async () => ({}),
    explainUnit: async () => (node.agentActive ? null : 'its unit is stopped'),
    missingFiles: async () => [],
    installationOf: async () => node.installation.state,
    accountsOf: async () => systemAccounts.map(({ name, id }) => `${name}:x:${id}`).join('\n'),
  },
  network: {
    hostName: async () => `host-${node.machine.ip}`,
    resolve: async () => ['192.0.2.1'],
    addressTowards: async () => node.machine.ip,
    serviceAddresses: () => [],
    routes: async () => node.routes,
    listening: async () => node.foreignPorts,
    listenerUids: async () => [],
    countConnections: async () => 0,
    reaches: async () => true,
    answers: async () => true,
    roundTrip: async () => 0,
    isForeign: async () => false,
    losesLargePackets: async () => false,
  },
  firewall: {
    apply: async () => undefined,
    isLoaded: async () => true,
    readForeign: async () => ({ chains: [], server: { addresses: [], interfaces: [] } }),
  },
});

/** Stands in for the components of the agent that need sockets or a firewall, such as heartbeats. */
export const withoutSockets: Pick<
  TaskPorts,
  'link' | 'isDegraded' | 'hasShutOut' | 'reverts' | 'admission'
> = {
  link: {
    follow: async () => [],
    health: () => null,
    seen: () => ({ majority: true, nodes: {} }),
    sharesTime: () => true,
  },
  isDegraded: () => false,
  hasShutOut: () => false,
  reverts: { check: async () => null },
  admission: { faults: () => [] },
};
