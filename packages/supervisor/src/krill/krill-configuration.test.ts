import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  defaultsVersion,
  limits,
  parseIp,
  servingView,
  usualSettings,
  whyClusterOwns,
} from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { krillPathsBelow } from '../paths.ts';
import { krillKeys, secondsBetweenSerials } from './krill-configuration.ts';

const node = parseIp('10.0.0.1');
const settings = {
  ...usualSettings,
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'own', ca: 'ca' } as const,
  release: 'r1',
  nodes: [node],
};

const keysOf = (change: Partial<ClusterSettings> = {}) =>
  krillKeys(
    { ...settings, ...change },
    { paths: krillPathsBelow('/'), adminToken: 'token', secrets: {}, secondsBetweenSerials: 0 },
  );

const withLogs = { log: { ...settings.log, remote: 's3:bucket' } };

test('Krill keeps its messages only if they are copied elsewhere', () => {
  expect(Object.keys(keysOf()).join()).not.toContain('_log_dir');
  expect(keysOf(withLogs)).toMatchObject({
    rfc8181_log_dir: '/var/log/krill/rfc8181',
    rfc6492_log_dir: '/var/log/krill/rfc6492',
  });
});

test('Krill takes requests as large as NGINX lets through', () => {
  const krill = { ...settings.krill, settings: { post_limit_api: 1000 } };
  const { api, publication, provisioning } = servingView({ ...settings, krill }).messageBytes;
  expect([api, publication]).toEqual([1000, limits.messageBytes.publication]);
  expect(keysOf({ krill })).toMatchObject({
    post_limit_api: api,
    post_limit_rfc8181: publication,
    post_limit_rfc6492: provisioning,
  });
});

test('the operator can change each key that is not refused as one of the cluster', () => {
  const krill = { mode: 'testbed', cas: 1, roas: 1 } as const;
  const all = { ...withLogs, defaultsVersion };
  const free = Object.keys(keysOf({ ...all, krill })).filter((key) => !whyClusterOwns(key));
  const own = Object.fromEntries(free.map((key) => [key, 7]));
  expect(free).toContain('rrdp_delta_files_min_seconds');
  expect(keysOf({ ...all, krill: { ...krill, settings: own } })).toMatchObject(own);
});

test('a cluster of an earlier release asks for no dump, and keeps its deltas as before', () => {
  expect(keysOf()).toMatchObject({ bgp_riswhois_enabled: false });
  expect(keysOf()).not.toHaveProperty('rrdp_delta_files_min_seconds');
  expect(keysOf({ defaultsVersion })).toMatchObject({ bgp_riswhois_enabled: true });
});

let data: string;

beforeEach(() => {
  data = temporaryDirectory();
});

const own = { mode: 'own', ca: 'main' } as const;

async function publish(snapshotBytes: number): Promise<void> {
  const path = '346b0160-76c7-4a45-ab60-d52b4d0b8547/2/7feb45cc22557636';
  const file = join(data, 'repo/rrdp', path, 'snapshot.xml');
  await mkdir(join(file, '..'), { recursive: true });
  await writeFile(file, '');
  await truncate(file, snapshotBytes);
  await writeFile(
    join(data, 'repo/rrdp/notification.xml'),
    `<notification version="1"><snapshot uri="https://r.test/rrdp/${path}/snapshot.xml" hash="0"/>`,
  );
}

test.each([
  [1_999_999, 0],
  [25_000_000, 12],
  [125_000_000, 62],
])('a snapshot of %d bytes is made every %d s at most', async (bytes, seconds) => {
  await publish(bytes);
  expect(await secondsBetweenSerials({ data }, own, 'run')).toBe(seconds);
});

test('restored data has no snapshot yet, but counts by its record', async () => {
  await mkdir(join(data, 'pubd_objects/0'), { recursive: true });
  await writeFile(join(data, 'pubd_objects/0/snapshot.json'), '');
  await truncate(join(data, 'pubd_objects/0/snapshot.json'), 25_000_000);
  expect(await secondsBetweenSerials({ data }, own, 'run')).toBe(12);
});

test('a repository that does not exist yet is small, unless it is a large test bed', async () => {
  expect(await secondsBetweenSerials({ data }, own, 'initialise')).toBe(0);
  const testbed = { mode: 'testbed', cas: 1000, roas: 7 } as const;
  expect(await secondsBetweenSerials({ data }, testbed, 'initialise')).toBe(12);
});
