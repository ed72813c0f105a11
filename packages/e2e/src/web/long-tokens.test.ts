import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type ClusterSettings, krillPortOf, parseIp, usualSettings } from '@krillmanager/core';
import { lineTime } from '@krillmanager/logs/log-entry';
import { withoutQueryStrings } from '@krillmanager/logs/query-strings';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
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
  krill = createServer(
    { cert, key },
    ({ headers: { authorization }, url = '', socket }, answer) => {
      if (url.startsWith('/crash')) return void socket.destroy();
      if (url.startsWith('/ui')) return void answer.end(url);
      if (authorization === undefined) answer.writeHead(302, { location: `/ui?token=${token}` });
      answer.end(authorization);
    },
  );
  await once(krill.listen(krillPortOf(settings), ip), 'listening');
  nginx = new LocalNginx(ip, dir);
  await nginx.start(settings, certificates);
});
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

const query = '?token=c2VjcmV0&id=joe%40example.net';

const loggedLine = (path: string) =>
  eventually(
    async () => {
      const lines = (await readFile(join(dir, 'logs/nginx.log'), 'utf8')).split('\n');
      return lines.find((line) => line.includes(path)) ?? '';
    },
    (line) => line !== '',
    60_000,
  );

test.each([
  ['--http1.1', 'HTTP/1.1'],
  ['--http2', 'HTTP/2.0'],
])('with %s, Krill gets the token, and the access log does not', async (option, protocol) => {
  const path = `/ui/login${option}`;
  expect((await ask(path + query, option)).body).toBe(path + query);
  const line = await loggedLine(path);
  expect(line).toContain(`"GET ${path}?[removed] ${protocol}" 200 `);
  expect(lineTime(line)).not.toBeNull();
});

test('a request that NGINX cannot parse is logged without its query string', async () => {
  await ask('/', '--http1.1', '--request-target', '/malformed?id=a b&token=c2VjcmV0');
  expect(await loggedLine('/malformed')).toMatch(/"GET \/malformed\?\[removed\] ?" 400 /);
});

test('a request without a query string is logged as it came', async () => {
  await ask('/ui//a%20b', '--http1.1');
  expect(await loggedLine('a%20b')).toContain('"GET /ui//a%20b HTTP/1.1" 200 ');
});

test('an error line is shown without the token of its request, upstream and referrer', async () => {
  await ask(`/crash${query}`, '--referer', `https://${name}/ui/login${query}`);
  await waitUntil(() => /referrer: .*\n/.test(nginx.log));
  const shown = withoutQueryStrings(nginx.log);
  expect(shown).not.toContain('c2VjcmV0');
  expect(shown).toMatch(
    /request: "GET \/crash\?\[removed\] HTTP.*upstream: "\S+\?\[removed\]", .*referrer: "\S+\?\[removed\]"/,
  );
});
