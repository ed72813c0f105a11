import { once } from 'node:events';
import type { ClientRequest, IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type RequestOptions, request, type Server } from 'node:https';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  krillPort,
  parseIp,
  requestLimits,
  usualSettings,
  waitInPauses,
} from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import {
  type ServingCertificates,
  servingCertificates,
} from '@krillmanager/tls/testing/serving-certificates';
import { fetched } from './fetched.ts';
import { LocalNginx } from './local-nginx.ts';

const [ip, krillIp, name] = ['127.0.82.1', '127.0.82.2', 'rpki.lab'];
const settings: ClusterSettings = {
  ...usualSettings,
  domains: { krill: name, rrdp: name, rsync: name },
  release: 'r1',
  nodes: [parseIp(ip), parseIp(krillIp)],
  ports: { ...usualSettings.ports, http: 18_082, https: 18_482 },
  limits: { ...usualSettings.limits, krillMiB: 128 },
  krill: { mode: 'own', ca: 'ca' },
  serving: { waitForKrillSeconds: 60 },
  nginx: {
    // So a test can name its client. Loopback itself is not limited.
    http: 'set_real_ip_from 127.0.0.0/8;',
    // Lines that earlier releases accept must not clash with ours.
    server:
      'client_body_buffer_size 1m; proxy_next_upstream_tries 1; location /own/ { proxy_pass https://krill; }',
  },
};
const { perWorker, perAddress } = requestLimits(settings);

let certificates: ServingCertificates;
let nginx: LocalNginx;
let krill: Server;
let received: string[] = [];
let heldAnswers: ServerResponse[] = [];

beforeAll(async () => {
  certificates = await servingCertificates([name]);
  const { certificate: cert, key } = certificates.krill;
  krill = createServer({ cert, key }, async (call, answer) => {
    received.push(`${call.method} ${call.url}`);
    const { length } = await buffer(call);
    if (call.url?.endsWith('lost')) call.socket.destroy();
    else if (call.url?.endsWith('held')) heldAnswers.push(answer);
    else answer.end(`${length} bytes`);
  });
  nginx = new LocalNginx(ip, temporaryDirectory());
  nginx.workers = 1;
  await nginx.start(settings, certificates);
});
afterEach(async () => {
  for (const answer of heldAnswers) answer.end();
  if (krill.listening) await once(krill.close(), 'close');
  [received, heldAnswers, nginx.log] = [[], [], ''];
});
afterAll(() => nginx.stop());

const startKrill = () => once(krill.listen(krillPort, krillIp), 'listening');

const open = (line: string, client = '192.0.2.1', headers = {}, more: RequestOptions = {}) => {
  const [method, path] = line.split(' ');
  const tls = { servername: name, ca: certificates.authority, agent: false };
  const options = { host: ip, port: settings.ports.https, method, path, ...tls, ...more };
  return request({ ...options, headers: { host: name, 'x-real-ip': client, ...headers } }).on(
    'error',
    () => undefined,
  );
};

async function answerOf(call: ClientRequest) {
  const [answer] = (await once(call, 'response')) as [IncomingMessage];
  return `${answer.statusCode} ${await text(answer)}`;
}

const ask = (...call: Parameters<typeof open>) => answerOf(open(...call).end());

/** Resolves when Krill has all these calls. It answers none. */
async function hold(line: string, clients: readonly string[], body = '') {
  const expected = heldAnswers.length + clients.length;
  const calls = clients.map((client) => open(line, client).end(body));
  await waitUntil(() => heldAnswers.length === expected, 'the held calls');
  return calls;
}

const awaitAttempts = (path: string) =>
  waitUntil(() => nginx.log.split(`${path} HTTP/`).length > 2, `two attempts for ${path}`);

const tooMany = /^503 This server has too many requests for Krill/;
const away = /^503 Krill is not running/;

test('requests wait for Krill, and reach it once. A probe does not wait', async () => {
  const tlsCa = join(nginx.serving, 'tls/authority.pem');
  const answers = Promise.all([
    ask('GET /ui'),
    ask('DELETE /api/v1/cas/a'),
    answerOf(open('POST /rfc8181/a').end(Buffer.alloc(3_000_000))),
    fetched(`https://${name}:${settings.ports.https}/rfc6492/a`, {
      ip,
      authority: tlsCa,
      curl: ['--http2', '--data', 'abc'],
    }).then(({ body }) => body),
  ]);
  await Promise.all(['/ui', '/cas/a', '/rfc8181/a', '/rfc6492/a'].map(awaitAttempts));
  expect(await ask('GET /health')).toMatch(away);
  await startKrill();
  expect(await answers).toEqual(['200 0 bytes', '200 0 bytes', '200 3000000 bytes', '3 bytes']);
  expect(received).toHaveLength(4);
});

test.each(['POST /rfc8181/lost', 'POST /api/lost', 'DELETE /api/lost', 'GET /auth/lost'])(
  '%s is not repeated after a wait, and its outcome is called unknown',
  async (line) => {
    const answer = ask(line);
    await awaitAttempts('/lost');
    await startKrill();
    expect(await answer).toMatch(/^502 The outcome is unknown/);
    expect(received).toEqual([line]);
  },
);

test.each([
  ['after the wait', { waitForKrillSeconds: 1 }, 1000],
  ['in an upgraded cluster', {}, 0],
])('the answer is 503 %s', async (_when, serving, leastMs) => {
  const other = new LocalNginx('127.0.82.3', temporaryDirectory());
  await other.start({ ...settings, serving, defaultsVersion: 5 }, certificates);
  const beganMs = performance.now();
  const answer = await ask('POST /rfc8181/a', undefined, {}, { host: other.ip }).finally(() =>
    other.stop(),
  );
  expect(answer).toMatch(away);
  expect(performance.now() - beganMs).toBeGreaterThan(leastMs - 10);
  expect(other.log.split('/rfc8181/a HTTP/').length - 1).toBeLessThanOrEqual(1 + leastMs / 500);
});

test.each([1, 30, 120, 180])(
  'a wait of %i s has no more attempts than NGINX has memory for',
  (seconds) => {
    const { pauseMs, pauses } = waitInPauses(seconds);
    expect(pauses).toBeLessThanOrEqual(60);
    expect(pauses * pauseMs).toBe(1000 * seconds);
  },
);

test('Krill gets nothing of a body until it is complete', async () => {
  await startKrill();
  const slow = open('POST /rfc8181/slow', undefined, { expect: '100-continue' });
  await once(slow, 'continue');
  slow.write('a');
  await ask('GET /ui');
  expect(received).toEqual(['GET /ui']);
  expect(await answerOf(slow.end('b'))).toBe('200 2 bytes');
});

test.each([
  ['192.0.2.7', '192.0.2.7', '192.0.2.8'],
  ['2001:db8:a0a::1', '2001:db8:a0a::2', '2001:db8:a0a:1::1'],
])('after a burst of %s, %s is refused, and %s is not', async (client, same, other) => {
  await startKrill();
  await hold('POST /rfc8181/held', Array(perAddress).fill(client));
  expect(await ask('GET /ui', same)).toMatch(tooMany);
  expect(await ask('POST /rfc8181/a', other)).toBe('200 0 bytes');
});

test('messages count until Krill has answered, though their senders leave. RRDP goes on', async () => {
  await startKrill();
  const clients = Array.from({ length: perWorker }, (_, at) => `198.51.100.${at}`);
  for (const call of await hold('POST /rfc8181/held', clients)) call.destroy();
  await nginx.write('../publish/rrdp/notification.xml', 'served');
  expect(await ask('GET /rrdp/notification.xml')).toBe('200 served');
  expect(await ask('POST /rfc6492/a')).toMatch(tooMany);
});

test('an address has one large upload at a time. The next is refused before its body', async () => {
  await startKrill();
  await hold('POST /rfc8181/held', ['192.0.2.1'], 'x'.repeat(10_000_000));
  expect(await ask('POST /rfc8181/a', undefined, { 'content-length': 10_000_000 })).toMatch(
    tooMany,
  );
  expect(await ask('POST /rfc8181/a')).toBe('200 0 bytes');
});

test("an operator's own location also tells that the outcome is unknown", async () => {
  await startKrill();
  expect(await ask('DELETE /own/lost')).toMatch(/^502 The outcome is unknown/);
  expect(received).toHaveLength(1);
});

test('a worker that is killed leaves no limit used up', async () => {
  await startKrill();
  await hold('POST /rfc8181/held', Array(perAddress).fill('192.0.2.1'));
  await hold('POST /rfc8181/held', Array(perWorker - perAddress).fill('192.0.2.2'));
  expect(await ask('GET /ui')).toMatch(tooMany);
  await nginx.killLimitingWorker();
  expect(await ask('GET /ui')).toBe('200 0 bytes');
});
