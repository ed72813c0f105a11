import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type ClusterSettings, krillPortOf, parseIp, usualSettings } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { servingCertificates } from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const [ip, name] = ['127.0.26.3', 'rpki.lab'];
const settings: ClusterSettings = {
  ...usualSettings,
  domains: { krill: name, rrdp: name, rsync: name },
  release: 'r1',
  nodes: [parseIp(ip)],
  ports: { ...usualSettings.ports, http: 18_026, https: 18_426 },
  access: { ...usualSettings.access, krill: ['127.0.0.0/8'] },
  krill: { mode: 'own', ca: 'ca' },
};
/** Krill's token contains up to three tokens of the OpenID Connect provider. */
const token = 'X'.repeat(12_000);

let dir: string;
let nginx: LocalNginx;
let krill: Server;
beforeAll(async () => {
  dir = temporaryDirectory();
  const certificates = await servingCertificates([name]);
  const { certificate: cert, key } = certificates.krill;
  krill = createServer({ cert, key }, ({ headers: { authorization } }, answer) => {
    if (authorization === undefined) answer.writeHead(302, { location: `/ui?token=${token}` });
    answer.end(authorization);
  });
  await once(krill.listen(krillPortOf(settings), ip), 'listening');
  nginx = new LocalNginx(ip, dir);
  await nginx.start(settings, certificates);
}, 180_000);
afterAll(async () => {
  await nginx.stop();
  krill.close();
});

const ask = (path: string, ...curl: readonly string[]) =>
  fetched(`https://${name}:${settings.ports.https}${path}`, {
    ip,
    authority: join(nginx.serving, 'tls/authority.pem'),
    curl,
  });

test('a login gets its long token', async () => {
  expect((await ask('/auth/callback')).status).toBe(302);
});

test.each(['--http1.1', '--http2'])('Krill gets a long token with %s', async (version) => {
  const { status, body } = await ask('/api/v1/cas', version, '-H', `Authorization: ${token}`);
  expect([status, body.length]).toEqual([200, token.length]);
});
