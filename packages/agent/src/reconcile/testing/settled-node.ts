import { type ContainerSpec, parseIp, specHash, usualSettings } from '@krillmanager/core';
import type { View } from '../view.ts';

export const h1 = parseIp('10.55.0.1');
export const h2 = parseIp('10.55.0.2');
export const cluster = { id: 'c1', epoch: 1 };
export const settings = { ...usualSettings, nodes: [h1, h2] } as unknown as NonNullable<
  View['memory']['settings']
>;
export const container = (name: string): ContainerSpec => ({ name, image: name }) as ContainerSpec;
export const [krillsync, nginx] = [container('krillsync'), container('nginx')];
export const serving = {
  hash: 's1',
  spec: { files: [], follows: [], containers: [krillsync, nginx] },
};
export const running = (spec: ContainerSpec) => ({
  name: spec.name,
  id: spec.name,
  specHash: specHash(spec),
  running: true,
  health: 'healthy' as const,
  startedAtMs: 2000,
  illness: null,
  restarts: 0,
});

/** A slave that has joined and serves. Each row of a table changes something. */
export const settled: View = {
  nowMs: 200_000,
  memory: { cluster, settings, serving, loaded: 'f1', left: null },
  addresses: [h2],
  named: [h1, h2],
  recruit: null,
  removed: false,
  family: 'ipv4',
  storageTls: null,
  role: 'member',
  recruitedOver: null,
  pool: null,
  mount: { mounted: true, answering: true, sinceMs: 1000 },
  volume: {
    readAtMs: 199_000,
    cluster,
    settings,
    join: null,
    member: { ip: h2, swarmNodeId: 'n2' },
    askedAtMs: null,
    wanted: serving,
    admitted: [],
    evicted: false,
    trust: null,
    offered: null,
  },
  swarm: {
    state: 'active',
    nodeId: 'n2',
    clusterId: 'w',
    manager: false,
    leader: false,
    address: h2,
    problem: null,
  },
  containers: [running(krillsync), running(nginx)],
  missingImages: [],
  volumeProblem: null,
  files: { changes: [], missing: [], hash: 'f1' },
  lag: null,
  tried: { failed: [], startedAgoMs: {}, restartedAgoMs: {}, renewedAgoMs: {} },
};

export const fresh = { cluster: null, settings: null, serving: null, loaded: null, left: null };
export const unmounted = { mounted: false, answering: false, sinceMs: 0 };
export const peer = (host: string) => ({
  uuid: host,
  hosts: [host],
  state: 'member' as const,
  connected: true,
});
export const pool = { peers: [peer('10.55.0.1')], volumeExists: true, volumeStarted: true };
export const slave: Partial<View> = { memory: fresh, containers: [] };
export const alone: Partial<View> = {
  mount: unmounted,
  volume: null,
  named: [],
  pool: { ...pool, peers: [], volumeExists: false },
};
export const volume = (change: object) => ({ ...settled.volume, ...change }) as View['volume'];

export const failed = (...what: readonly string[]) => ({
  ...settled.tried,
  failed: what.map((each) => ({ what: each, error: 'port is taken' })),
});

export const outOfSwarm = { ...settled.swarm, state: 'inactive', nodeId: null } as View['swarm'];

/** The situation, its difference from {@link settled}, and the next action. */
export type Row = readonly [string, Partial<View>, object];
