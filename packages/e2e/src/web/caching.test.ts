import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import {
  type ServingCertificates,
  servingCertificates,
} from '@krillmanager/tls/testing/serving-certificates';
import { nameServer, startLocalCache } from './local-cache.ts';

const [firstIp, secondIp, originPort] = ['127.0.97.3', '127.0.97.4', 18_697];
const [notification, snapshot] = ['/rrdp/notification.xml', '/rrdp/session/1/snapshot.xml'];
const xml = { 'content-type': 'application/xml' };

type Handler = (request: IncomingMessage, response: ServerResponse) => unknown;
const answers =
  (status: number, body: string, headers: OutgoingHttpHeaders = xml): Handler =>
  (_request, response) =>
    response.writeHead(status, { 'content-length': body.length, ...headers }).end(body);
const tellsItsAddress: Handler = ({ socket }, response) =>
  response.writeHead(200, xml).end(socket.localAddress);

let origin: Handler;
let requests: IncomingMessage[];
let originAddresses: readonly string[] | 'no such name' | 'no answer';

/** Gives every name these IPv4 addresses (RFC 1035, 4). */
const dns = createSocket('udp4', (query, { port, address }) => {
  if (originAddresses === 'no answer') return;
  const isForIpv4 = query.readUInt16BE(query.length - 4) === 1;
  const [code, found] = originAddresses === 'no such name' ? [3, []] : [0, originAddresses];
  const records = (isForIpv4 ? found : []).map((ip) =>
    Buffer.from([0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4, ...ip.split('.').map(Number)]),
  );
  const head = Buffer.from([0x81, 0x80 + code, 0, 1, 0, records.length, 0, 0, 0, 0]);
  const reply = Buffer.concat([query.subarray(0, 2), head, query.subarray(12), ...records]);
  dns.send(reply, port, address);
});

let certificates: ServingCertificates;
let servers: readonly Server[];
beforeAll(async () => {
  certificates = await servingCertificates(['rrdp.lab', 'origin.lab']);
  servers = [firstIp, secondIp].map((ip) =>
    createServer({ cert: certificates.server, key: certificates.key }, (request, response) => {
      requests.push(request);
      origin(request, response);
    }).listen(originPort, ip),
  );
  dns.bind(nameServer.port, nameServer.ip);
  await Promise.all([dns, ...servers].map((server) => once(server, 'listening')));
});
afterAll(() => {
  for (const server of [dns, ...servers]) server.close();
});

let dir: string;
let cache: Awaited<ReturnType<typeof startLocalCache>>;
async function start(hosts = '', name = 'origin.lab'): Promise<void> {
  [dir, requests, originAddresses] = [temporaryDirectory(), [], [firstIp]];
  const uri = `https://${name}:${originPort}/hidden/`;
  cache = await startLocalCache({ dir, certificates, origin: uri, originIp: firstIp, hosts });
}
afterEach(() => cache.stop());

/** The first answer for which the cache has asked the origin. */
function afterExpiry(path = notification) {
  const before = requests.length;
  return eventually(
    () => cache.ask(path),
    () => requests.length > before,
    20_000,
  );
}

describe.each([
  ['in the DNS', ''],
  ['in /etc/hosts', `${firstIp} origin.lab`],
])('an origin whose name is %s', (_where, hosts) => {
  beforeEach(() => start(hosts));

  test('is bridged whatever error or redirect it answers, and stays hidden', async () => {
    origin = answers(200, '<notification/>', {
      ...xml,
      'cache-control': 'max-age=1, stale-if-error=1',
    });
    expect((await cache.ask(notification)).headers['cache-control']).toMatch(/stale-if-error=900$/);
    for (const status of [301, 302, 308, 400, 401, 408, 410, 444, 501, 503, 521, 599]) {
      origin = answers(status, 'origin.lab is down', { location: 'https://origin.lab/login' });
      const [cached, missing] = [await afterExpiry(), await cache.ask(snapshot)];
      expect([status, cached.status, cached.body]).toEqual([status, 200, '<notification/>']);
      expect([status, missing.status, missing.headers['retry-after']]).toEqual([status, 503, '30']);
      expect(JSON.stringify([cached, missing])).not.toContain('origin.lab');
    }
    expect(await cache.log('error')).toContain(`${firstIp}:${originPort}, status 521`);
  });

  test('gets only the path, and the validators of the cached copy', async () => {
    origin = answers(200, '<notification/>', { ...xml, etag: '"1"' });
    await cache.ask(notification, '--header', 'Cookie: a', '--header', 'If-None-Match: "0"');
    origin = (_request, response) => response.writeHead(304).end();
    expect(await afterExpiry()).toMatchObject({ status: 200, body: '<notification/>' });
    const ours = { host: `origin.lab:${originPort}`, 'user-agent': 'krillmanager-caching' };
    expect(requests.map(({ url, headers }) => [url, { ...headers }])).toEqual([
      ['/hidden/notification.xml', ours],
      ['/hidden/notification.xml', { ...ours, 'if-none-match': '"1"' }],
    ]);
    await waitUntil(async () => (await cache.log('access')).endsWith(' REVALIDATED\n'));
  });

  test.each([403, 404, 429])(
    'has its %i passed on for a file that is not cached',
    async (status) => {
      origin = answers(status, 'no');
      const { headers, ...answer } = await cache.ask(snapshot);
      expect([answer.status, headers['cache-control']]).toEqual([status, 'no-store']);
    },
  );
});

describe("the origin's address", () => {
  beforeEach(() => {
    origin = tellsItsAddress;
  });

  test('follows the DNS, also while the former one still answers', async () => {
    await start();
    expect((await cache.ask(notification)).body).toBe(firstIp);
    originAddresses = [secondIp];
    await waitUntil(async () => (await cache.ask(notification)).body === secondIp, 'it', 20_000);
  });

  test('is the next one if one refuses', async () => {
    await start();
    originAddresses = ['127.0.97.5', secondIp];
    for (const serial of [1, 2, 3, 4, 5, 6]) {
      expect((await cache.ask(`/rrdp/session/${serial}/delta.xml`)).body).toBe(secondIp);
    }
  });

  test('is not the former one again when the new one fails', async () => {
    await start();
    originAddresses = ['127.0.97.5'];
    expect([(await cache.ask(snapshot)).status, requests]).toEqual([503, []]);
  });

  test.each(['no such name', 'no answer'] as const)(
    'is the one from the start if the name server has %s',
    async (failure) => {
      await start();
      originAddresses = failure;
      expect((await cache.ask(snapshot)).body).toBe(firstIp);
      origin = answers(521, 'down');
      expect((await cache.ask(notification)).status).toBe(503);
    },
  );

  test('is the one in /etc/hosts, whatever the DNS says', async () => {
    await start(`${firstIp} origin.lab`);
    originAddresses = [secondIp];
    expect((await cache.ask(snapshot)).body).toBe(firstIp);
  });

  test('is not trusted with the certificate of another name', async () => {
    await start('', 'other.lab');
    expect([(await cache.ask(snapshot)).status, requests]).toEqual([503, []]);
  });
});

describe('the cache', () => {
  beforeEach(() => start());
  const date = 'Fri, 01 Jan 2027 00:00:00 GMT';

  test.each([
    [200, 'maintenance', { 'content-type': 'text/plain' }],
    [200, 'maintenance', { 'content-type': 'application/octet-stream' }],
    [200, 'maintenance', {}],
    [200, '{}', { 'content-type': 'application/json', etag: '"1"' }],
    [200, '<p>login', { 'content-type': 'Text/HTML; charset=utf-8', 'last-modified': date }],
    [200, '<p/>', { 'content-type': 'application/xhtml+xml' }],
    [200, '', xml],
    [206, '<snap', xml],
  ])('lets nobody keep %i %j with %j as a snapshot', async (status, body, headers) => {
    origin = answers(status, body, headers);
    expect((await cache.ask(snapshot)).headers['cache-control']).toBe('no-store');
    origin = answers(200, '<snapshot/>');
    expect((await cache.ask(snapshot)).body).toBe('<snapshot/>');
  });

  test.each([
    xml,
    { 'content-type': 'text/xml;charset=utf-8' },
    { 'content-type': 'application/rpki-rrdp+xml' },
    { 'content-type': 'text/plain; charset=utf-8', etag: '"1"' },
    { 'content-type': 'binary/octet-stream', 'last-modified': date },
  ])('keeps a snapshot with %j', async (headers) => {
    origin = answers(200, '<snapshot/>', headers);
    for (const _ of ['fetched', 'cached']) {
      expect(await cache.ask(snapshot)).toMatchObject({
        body: '<snapshot/>',
        headers: { 'cache-control': 'public, max-age=86400, immutable' },
      });
    }
    expect(requests).toHaveLength(1);
  });

  test('does not keep a snapshot that breaks off', async () => {
    origin = ({ socket }, response) =>
      response.writeHead(200, xml).write('<snap', () => socket.end());
    await expect(cache.ask(snapshot)).rejects.toThrow('curl');
    origin = answers(200, '<snapshot/>');
    expect((await cache.ask(snapshot)).body).toBe('<snapshot/>');
  });

  test("loses a bad copy by the manual's command", async () => {
    origin = answers(200, '<error/>');
    await cache.ask(snapshot);
    origin = answers(200, '<snapshot/>');
    expect((await cache.ask(snapshot)).body).toBe('<error/>');
    const manual = readFileSync(`${import.meta.dirname}/../../../../docs/caching.md`, 'utf8');
    const [command = ''] = /^find .*md5sum.*/m.exec(manual) ?? [];
    const here = command.replace('/var/cache/nginx-rrdp', `${dir}/cache`);
    execFileSync('sh', ['-c', here.replace(/\/rrdp\/\S+\.xml/, snapshot)]);
    expect((await cache.ask(snapshot)).body).toBe('<snapshot/>');
  });

  test('logs no query string, and starts without a warning about its hashes', async () => {
    await cache.ask('/ui/login?token=secret');
    await waitUntil(async () => (await cache.log('access')).includes('/ui/login'));
    expect(await cache.log('access')).toContain('"GET /ui/login?[removed] HTTP/2.0" 404 ');
    expect(await cache.log('error')).not.toContain('hash');
  });
});
