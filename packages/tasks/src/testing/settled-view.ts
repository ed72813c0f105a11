import { type ContainerSpec, parseIp, specHash, usualSettings } from '@krillmanager/core';
import type { NodeView } from '../node-view.ts';

export const h1 = parseIp('10.55.0.1');
export const h2 = parseIp('10.55.0.2');
export const cluster = { id: 'c1', epoch: 1 };
export const settings = { ...usualSettings, nodes: [h1, h2] } as unknown as NonNullable<
  NodeView['localState']['settings']
>;
export const container = (name: string): ContainerSpec => ({ name, image: name }) as ContainerSpec;
export const [krillsync, nginx] = [container('krillsync'), container('nginx')];
export const serving = {
  hash: 's1',
  release: 'r1',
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

export const volumeRecords = { settings, member: { ip: h2, swarmNodeId: 'n2' }, admitted: [] };

/** A slave that has joined and serves. */
export const settledView: NodeView = {
  localState: { cluster, settings, serving, loaded: 'f1', left: null },
  addresses: [h2],
  role: 'member',
  mount: { mounted: true, answering: true, sinceMs: 1000 },
  volume: volumeRecords,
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
};
