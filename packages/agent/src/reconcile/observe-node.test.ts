import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import {
  parseIp,
  type Release,
  type ServingSpec,
  servingSpec,
  usualSettings,
} from '@krillmanager/core';
import type { LocalStore } from '@krillmanager/host';
import { readServedVersion, templateRenderer } from '@krillmanager/host';
import { cluster, h2, krillsync } from '@krillmanager/tasks/testing/settled-view';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { drainedSpec, withBackupUpstreams, withoutIpv6 } from './adapt-spec.ts';
import type { NodePorts } from './node-ports.ts';
import { observeLag } from './observe-lag.ts';
import { observeNode } from './observe-node.ts';
import { settled } from './testing/settled-node.ts';

const follows = [{ from: 'tls/server.pem', to: 'tls/server.pem', mode: 0o644 }];
const serving = { hash: 's1', spec: { files: [], follows, containers: [] } };
const load = async () => ({ ...settled.localState, serving });

/** A settled node. One file on its volume cannot be read. */
const ports = {
  addresses: () => [h2],
  clock: { now: () => 1 },

  lag: () => null,
  release: () => settled.release,
  peerCertificate: () => null,
  imageReload: () => null,
  hasIpv6: () => true,
  membership: { check: async () => ({ is: 'unchanged' }) },
  withKrillPortTaken: () => [],
  mount: { state: async () => settled.mount },
  swarm: { membership: async () => settled.swarm },
  names: { named: async () => settled.hostsFileIps },
  glusterd: { family: async () => 'ipv4' },
  storageTls: { facts: async () => null },
  role: 'member',
  containers: { list: async () => [], missingImages: async () => [] },
  local: { read: async () => 'the old one' },
  volume: {
    list: async () => [],
    read: async (path: string) => {
      if (path === follows[0]?.from) throw new Error('EIO');
      return path === 'cluster.json' ? JSON.stringify(cluster) : null;
    },
  },
} as unknown as NodePorts;

test('if the certificate cannot be read from the volume, the old one stays in use, and this is logged', async () => {
  const view = await observeNode(ports, { load } as unknown as LocalStore);
  expect(view.files).toMatchObject({ changes: [], missing: [] });
  expect(view.volume).not.toBeNull();
  expect(view.volumeProblem).toBe('EIO');
});

test.each([
  ['only records', /json$/, false],
  ['all files', /./, true],
])('if %s of the volume fail (%p), the repository is lost: %p', async (_what, failing, isLost) => {
  const read = (path: string) =>
    failing.test(path) ? Promise.reject(new Error('EIO')) : Promise.resolve('');
  const spec = { ...serving.spec, follower: krillsync };
  const store = { load: async () => ({ ...settled.localState, serving: { ...serving, spec } }) };
  const broken = { ...ports, volume: { ...ports.volume, read } };
  const view = await observeNode(broken, store as unknown as LocalStore);
  expect(view).toMatchObject({ volume: null, lacksRepository: isLost });
});

test('NGINX listens on IPv4 alone, and keeps all else', () => {
  const file = (content: string): ServingSpec => ({
    files: [{ path: 'nginx.conf', content }],
    follows: [],
    containers: [],
  });
  const both = `server {
    listen 443 ssl http2 default_server reuseport;
    listen [::]:443 ssl http2 default_server reuseport;
    listen [::]:9443 ssl http2 proxy_protocol;
    set_real_ip_from 2001:db8::/32;
  }
`;
  const one = `server {
    listen 443 ssl http2 default_server reuseport;
    set_real_ip_from 2001:db8::/32;
  }
`;
  expect(withoutIpv6(file(both))).toEqual(file(one));
});

/** The files that this release renders. */
function ownSpec(): ServingSpec {
  const templates = fileURLToPath(new URL('../../../../templates', import.meta.url));
  const settings = {
    ...usualSettings,
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { mode: 'testbed', cas: 1, roas: 1 } as const,
    access: { ...usualSettings.access, krill: ['::/0'], balancers: ['2001:db8::/32'] },
    release: 'r1',
    nodes: [],
  };
  const images = {} as Release['images'];
  const release = { version: '1', release: 'r1', images, krillVersion: '0.16.1' };
  return servingSpec(settings, release, templateRenderer(templates));
}

test('our NGINX and rsyncd are not told to listen on IPv6', () => {
  const spec = ownSpec();
  const listening = ({ files }: ServingSpec): readonly string[] =>
    files.flatMap(({ content }) =>
      content.split('\n').filter((line) => /listen.*\[::\]/.test(line)),
    );
  expect(listening(spec).length).toBeGreaterThan(4);
  expect(listening(withoutIpv6(spec))).toEqual([]);
});

test("a drained server's NGINX ends each connection after one request", () => {
  const limits = ({ files }: ServingSpec) =>
    files.flatMap(({ content }) => content.match(/keepalive_requests.*/g) ?? []);
  expect(limits(ownSpec())).toEqual(['keepalive_requests 1000;']);
  expect(limits(drainedSpec(ownSpec()))).toEqual(['keepalive_requests 1;']);
});

const lag = { own: { session: 's', serial: 1 }, other: { session: 's', serial: 2 }, forMs: 1 };
const well = { error: null, at: '2026-01-01T00:00:30Z', sourceSeenAt: '2026-01-01T00:00:29Z' };
const held = { session: 's', serial: 2, of: 20, removed: 15, points: [] };

async function inDirectory<T>(files: Readonly<Record<string, string>>, poll: (dir: string) => T) {
  const dir = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) await writeFile(join(dir, name), text);
  return Promise.resolve(poll(dir)).finally(() => rm(dir, { recursive: true }));
}

const observed = (files: Readonly<Record<string, object>>, running: readonly object[] = []) => {
  const containers = { singletons: async () => running } as unknown as NodePorts['containers'];
  const texts = Object.entries(files).map(([name, value]) => [name, JSON.stringify(value)]);
  return inDirectory(Object.fromEntries(texts), (dir) =>
    observeLag({ lag: () => lag, containers }, dir),
  );
};

test.each<[string, Readonly<Record<string, object>>, object | null]>([
  ['krillsync is idle', { 'health.json': well }, { isSyncing: false }],
  ['nothing is known of krillsync', {}, { isSyncing: false }],
  [
    'krillsync works',
    { 'health.json': { ...well, sourceSeenAt: '2026-01-01T00:00:05Z' } },
    { isSyncing: true },
  ],
  ['an update is held', { 'health.json': well, 'held.json': held }, null],
  ['the disk is full', { 'health.json': { ...well, error: 'full', fault: 'local' } }, null],
])('a node that is behind while %s', async (_what, files, expected) => {
  const found = await observed(files);
  if (expected === null) expect(found).toBeNull();
  else expect(found).toMatchObject(expected);
});

test('knows whether Krill runs here', async () => {
  const krill = { name: 'krill', running: true };
  expect(await observed({}, [krill])).toMatchObject({ runsKrill: true });
  expect(await observed({}, [])).toMatchObject({ runsKrill: false });
});

test('reads the version from the beginning of a long notification', async () => {
  const session = '1f6c2a9e-0f1b-4c57-9a52-000000000001';
  const tag = `<notification xmlns="x" version="1" session_id="${session}" serial="7">`;
  const files = { 'notification.xml': `${tag}${'<delta/>'.repeat(100_000)}` };
  const version = inDirectory(files, (dir) => readServedVersion(join(dir, 'notification.xml')));
  expect(await version).toEqual({ session, serial: 7 });
  expect(await readServedVersion('/nowhere')).toBeNull();
});

test.each([
  [['10.0.0.1'], ['10.0.0.1:3000']],
  [['fd00::2'], ['[fd00::2]:3000']],
  [['10.0.0.1', '10.0.0.11', 'fd00::2'], []],
])("with Krill's port taken on %j, NGINX has the backups %j", (taken, backups) => {
  const servers = ['10.0.0.1', '10.0.0.11', '[fd00::2]'].map(
    (ip) => `server ${ip}:3000 max_fails=0;`,
  );
  const files = [{ path: 'nginx.conf', content: `upstream krill {\n${servers.join('\n')}\n}` }];
  const [file] = withBackupUpstreams({ ...ownSpec(), files }, taken.map(parseIp)).files;
  expect(file?.content.match(/\S+(?= max_fails=0 backup;)/g) ?? []).toEqual(backups);
});
