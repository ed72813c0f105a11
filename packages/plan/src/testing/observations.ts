import {
  hostName,
  type Ip,
  inNoSwarm,
  krillLabel,
  krillSpec,
  type NodeFacts,
  paths,
  Secret,
  type SwarmNode,
  specHash,
  volumeName,
  volumeOptions,
} from '@krillmanager/core';
import {
  cluster,
  dayMs,
  factsOf,
  h1,
  h2,
  h3,
  hash,
  nodes,
  nowMs,
  release,
  serving,
  settings,
  statusOf,
} from '@krillmanager/core/testing/three-nodes';
import type { Desired } from '../state/desired.ts';
import type { Observed, VolumeContents } from '../state/observed.ts';

export * from '@krillmanager/core/testing/three-nodes';

export const desired: Desired = {
  self: h1,
  nodes,
  settings,
  newClusterId: 'c2',
  volume: {
    name: volumeName,
    bricks: nodes.map((ip) => ({ host: hostName(ip), path: paths.brick })),
    replica: 3,
    options: volumeOptions,
  },
  release,
  serving,
  managers: 3,
  slaveTimeoutSeconds: 600,
};

export const joinSecret = new Secret('join');

/** Three servers with the package installed and an agent on each but the first. */
export const untouched: Observed = {
  self: h1,
  nowMs,
  facts: new Map(nodes.map((ip) => [ip, factsOf(ip)])),
  skewMs: new Map(),
  status: new Map(),
  joinSecrets: new Map([h2, h3].map((ip) => [ip, joinSecret])),
  agentEnabled: false,
  named: [],
  swarm: inNoSwarm,
  swarmNodes: [],
  services: [],
  trust: null,
  peers: [],
  volume: null,
  online: null,
  mounted: false,
  contents: null,
};

export const swarmNode = (ip: Ip, change: Partial<SwarmNode> = {}): SwarmNode => ({
  id: `n-${ip}`,
  address: ip,
  hostname: `host-${ip}`,
  role: 'manager',
  ready: true,
  availability: 'active',
  labels: { [krillLabel]: 'ok' },
  leader: ip === h1,
  ...change,
});

const others = (self: Ip): readonly Ip[] => nodes.filter((ip) => ip !== self);

export const contents: VolumeContents = {
  cluster,
  settings,
  members: new Map(nodes.map((ip) => [ip, { ip, swarmNodeId: `n-${ip}` }])),
  wanted: new Map(nodes.map((ip) => [ip, hash])),
  wantedRelease: new Map(nodes.map((ip) => [ip, settings.release])),
  evicted: [],
  joinOpen: false,
  trust: null,
  restore: null,
  reissued: null,
  releases: [],
  certificate: {
    pem: 'pem',
    names: ['krill.lab', 'rrdp.lab', 'rsync.lab'],
    notBeforeMs: nowMs - 30 * dayMs,
    notAfterMs: nowMs + 60 * dayMs,
  },
  acmeFiles: null,
  krillSecrets: null,
  krillUsers: null,
  revokedLogins: [],
  hasFormerKrill: false,
  tried: new Map(),
  krill: { state: 'initialised', permit: false, prepared: true, token: new Secret('token') },
};

const memberFacts = (ip: Ip): NodeFacts =>
  factsOf(ip, {
    gluster: {
      version: '10.3',
      peers: others(ip).map(hostName),
      connected: others(ip).map(hostName),
      family: 'ipv4',
    },
    swarm: { clusterId: 'w', state: 'active' },
    cluster,
    brick: 'used',
    named: nodes,
  });

export const peer = (ip: Ip): Observed['peers'][number] => ({
  uuid: `uuid-${ip}`,
  hosts: [hostName(ip)],
  state: 'member',
  connected: true,
});

export const krillService: Observed['services'][number] = {
  name: 'krill',
  specHash: specHash(krillSpec(release, cluster.id, settings)),
  desired: 1,
  running: 1,
  nodeId: `n-${h1}`,
  lastError: null,
};

/** The same servers in the desired state: the plan is empty. */
export const formed: Observed = {
  self: h1,
  nowMs,
  skewMs: new Map(),
  facts: new Map(nodes.map((ip) => [ip, memberFacts(ip)])),
  status: new Map(nodes.map((ip) => [ip, statusOf(ip)])),
  joinSecrets: new Map(),
  agentEnabled: true,
  named: nodes,
  swarm: {
    state: 'active',
    nodeId: `n-${h1}`,
    clusterId: 'w',
    manager: true,
    leader: true,
    address: h1,
    problem: null,
  },
  swarmNodes: nodes.map((ip) => swarmNode(ip)),
  services: [krillService],
  trust: null,
  peers: others(h1).map(peer),
  volume: { ...desired.volume, status: 'started' },
  online: desired.volume.bricks,
  mounted: true,
  contents,
};

/** {@link formed} with other contents on the volume. */
export const withContents = (change: Partial<VolumeContents>): Partial<Observed> => ({
  contents: { ...contents, ...change },
});

/** The third server without power: its agent, glusterd and dockerd do not answer. */
export const thirdIsDead: Partial<Observed> = {
  online: desired.volume.bricks.slice(0, 2),
  facts: except(formed.facts, h3, null),
  status: except(formed.status, h3, null),
  peers: [peer(h2), { ...peer(h3), connected: false }],
  swarmNodes: [swarmNode(h1), swarmNode(h2), swarmNode(h3, { ready: false })],
};

/** A map with one entry changed, or removed by null. */
export function except<V>(map: ReadonlyMap<Ip, V>, ip: Ip, value: V | null): ReadonlyMap<Ip, V> {
  const copy = new Map(map);
  if (value === null) copy.delete(ip);
  else copy.set(ip, value);
  return copy;
}
