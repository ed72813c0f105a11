import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { type ClusterSettings, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const names = ['krill.lab', 'rrdp.lab', 'rsync.lab'] as const;
const ports = { ...usualSettings.ports, http: 18_080, https: 18_443 };
const settings: ClusterSettings = {
  ...usualSettings,
  ports,
  domains: { krill: names[0], rrdp: names[1], rsync: names[2] },
  krill: { mode: 'own', ca: 'ca' },
  release: 'r1',
  nodes: ['127.0.16.1', '127.0.16.2'].map(parseIp),
};

let dir: string;
let nodes: readonly LocalNginx[];
beforeAll(async () => {
  dir = temporaryDirectory();
  nodes = settings.nodes.map((ip) => new LocalNginx(ip, join(dir, ip)));
  const certificates = await servingCertificates(names);
  for (const node of nodes) await node.start(settings, certificates);
});
afterAll(async () => {
  for (const node of nodes) await node.stop();
});

const path = '/.well-known/acme-challenge/';
const ask = (ip: string, name: string, token: string) =>
  fetched(`http://${name}:${ports.http}${path}${token}`, { ip });

describe('a file that an ACME client has put on one node', () => {
  beforeAll(() => nodes[0]?.write(`webroot${path}token-1`, 'token-1.thumbprint'));

  test.each(settings.nodes.flatMap((ip) => names.map((name) => [ip, name] as const)))(
    'is served by %s for %s',
    async (ip, name) => {
      const { status, headers, body } = await ask(ip, name, 'token-1');
      expect([status, headers['content-type'], body]).toEqual([
        200,
        'text/plain',
        'token-1.thumbprint',
      ]);
    },
  );

  test('is also served over https, where a CDN may send the authority', async () => {
    const uri = `https://rrdp.lab:${ports.https}${path}token-1`;
    const { status, body } = await fetched(uri, { ip: '127.0.16.2', curl: ['--insecure'] });
    expect([status, body]).toEqual([200, 'token-1.thumbprint']);
  });
});

test('a challenge that no node knows is not found', async () => {
  expect((await ask('127.0.16.1', 'rrdp.lab', 'unknown')).status).toBe(404);
});

test('other requests still go to https', async () => {
  const uri = `http://rrdp.lab:${ports.http}/rrdp/notification.xml`;
  const { status, headers } = await fetched(uri, { ip: '127.0.16.1' });
  expect([status, headers['location']]).toEqual([308, 'https://rrdp.lab/rrdp/notification.xml']);
});
