import { hostName, type Ip, parseIp } from '../base/ip.ts';
import { paths } from '../config/paths.ts';
import { usualSettings } from '../config/service-settings.ts';
import { type Release, serviceNames } from '../config/services.ts';
import type { ClusterSettings } from '../config/settings.ts';
import { servingHash, servingSpec } from '../services/serving-spec.ts';
import type { NodeFacts } from '../status/node-facts.ts';
import type { NodeStatus } from '../status/node-status.ts';

/** Three servers in two states: untouched and formed. All plans lie between these states. */
export const [h1, h2, h3] = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp) as [Ip, Ip, Ip];
export const nodes: readonly Ip[] = [h1, h2, h3];
export const nowMs = Date.UTC(2026, 10, 21);
export const dayMs = 86_400_000;
export const cluster = { id: 'c1', epoch: 1 };

export const release: Release = {
  version: '1.0.0',
  release: '1.0.0-0123456789ab',
  images: Object.fromEntries(serviceNames.map((name) => [name, `${name}:1`])) as Release['images'],
  krillVersion: '0.16.1',
};

export const settings: ClusterSettings = {
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' },
  ...usualSettings,
  release: release.release,
  nodes,
};

export const serving = servingSpec(settings, release, (template) => `rendered ${template}`);
export const hash = servingHash(serving);

export const factsOf = (ip: Ip, change: Partial<NodeFacts> = {}): NodeFacts => ({
  release: release.release,
  hostname: `host-${ip}`,
  addresses: [ip],
  clockMs: nowMs,
  docker: {
    version: '20.10.24',
    apiVersion: '1.41',
    liveRestore: false,
    rootless: false,
    usernsRemap: false,
    rootDir: '/var/lib/docker',
  },
  gluster: { version: '10.3', peers: [], connected: [], family: 'ipv4' },
  swarm: { clusterId: null, state: 'inactive' },
  cluster: null,
  brick: 'absent',
  disks: [{ path: paths.state, freeBytes: 20 * 2 ** 30, totalBytes: 40 * 2 ** 30 }],
  memoryBytes: 8 * 2 ** 30,
  takenPorts: [],
  named: [],
  ...(!change.cluster && { recruit: { master: null, proof: 'p' } }),
  ...change,
});

export const statusOf = (ip: Ip, change: Partial<NodeStatus> = {}): NodeStatus => ({
  ip,
  hostname: `host-${ip}`,
  release: release.release,
  cluster,
  nodes,
  domains: settings.domains,
  mode: settings.krill.mode,
  storage: 'ok',
  copies: nodes.map((each) => `${hostName(each)}:${paths.brick}`),
  swarm: 'manager',
  session: 's1',
  serial: 7,
  rsync: { session: 's1', serial: 7 },
  servingSinceMs: 0,
  serving: { hash, healthy: true, ready: true },
  parts: [],
  problems: [],
  faults: [],
  doing: 'nothing to do',
  ...change,
});
