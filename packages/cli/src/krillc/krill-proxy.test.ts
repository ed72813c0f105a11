import { request } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { type Ip, krillTlsName, limits, parseIp } from '@krillmanager/core';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { openKrillProxy } from './krill-proxy.ts';

/** Krill runs only on the first node. */
const [here, away] = [parseIp('127.0.0.1'), parseIp('127.0.0.2')];
const socket = join(tmpdir(), `krill-proxy-${process.pid}.sock`);
let tlsCa: string;
let krill: Server;
let asked: string[];

beforeAll(async () => {
  const certificates = opensslCertificates();
  const issuer = await certificates.issueCa('proxy', 1);
  const { certificate, key } = await certificates.server(issuer, [krillTlsName], 1);
  tlsCa = issuer.certificate;
  krill = createServer({ cert: certificate, key: key.reveal() }, async (question, answer) => {
    const { method, url, headers } = question;
    asked.push(`${method} ${url} ${headers.authorization} ${await text(question)}`);
    if (url === '/author') return void answer.end(headers['krill-author']);
    if (url === '/lost') return void question.socket.destroy();
    answer.writeHead(201).end('done');
  });
  await new Promise<void>((resolve) => krill.listen(0, here, resolve));
});
afterAll(() => void krill.close());
beforeEach(() => {
  asked = [];
});

/** Sends a request through a proxy. Its search finds these nodes in turn. */
async function ask(path: string, found: readonly (Ip | null)[], body = 'a ROA') {
  let polls = 0;
  const find = async (): Promise<Ip | null> => found[Math.min(polls++, found.length - 1)] ?? null;
  const { port } = krill.address() as AddressInfo;
  const proxy = await openKrillProxy({
    socket,
    find,
    token: 't',
    author: 'zoë',
    tlsCa,
    retryDelayMs: 1,
    port,
  });
  try {
    return { ...(await post(path, body)), polls };
  } finally {
    proxy.close();
  }
}

const post = (path: string, body: string) =>
  new Promise<{ status: number | undefined; body: string }>((resolve, reject) => {
    const options = { socketPath: socket, path, method: 'POST', agent: false };
    const question = request(options, async (answer) =>
      resolve({ status: answer.statusCode, body: await text(answer) }),
    );
    question.once('error', reject).end(body);
  });

test('a request reaches Krill as it is, with the token', async () => {
  expect(await ask('/api', [here])).toEqual({ status: 201, body: 'done', polls: 1 });
  expect(asked).toEqual(['POST /api Bearer t a ROA']);
});

test("a request names its author for Krill's history", async () => {
  expect((await ask('/author', [here])).body).toBe('zo%C3%AB');
});

test('a request that did not reach Krill is sent again to its new node', async () => {
  expect(await ask('/api', [away, away, here])).toEqual({ status: 201, body: 'done', polls: 3 });
  expect(asked).toEqual(['POST /api Bearer t a ROA']);
});

test('a request that Krill may have processed is not sent again', async () => {
  const { status, body } = await ask('/lost', [here]);
  expect(status).toBe(503);
  expect(body).toContain(`Krill on ${here}: `);
  expect(body).toContain('The outcome is unknown');
  expect(asked).toHaveLength(1);
});

test('a request may be as large as Krill accepts, and no larger', async () => {
  const largest = 'x'.repeat(limits.messageBytes.api);
  expect(await ask('/api', [here], largest)).toMatchObject({ status: 201 });
  expect(asked[0]).toHaveLength(largest.length + 'POST /api Bearer t '.length);
  const refused = await ask('/api', [here], `${largest}x`);
  expect(refused).toMatchObject({ status: 413, polls: 0 });
  expect(refused.body).toContain('larger than the 16 MiB that Krill takes');
  expect(asked).toHaveLength(1);
});

test('the error says so if Krill runs on no node or does not answer', async () => {
  const nowhere = await ask('/api', [null]);
  expect(nowhere).toMatchObject({ status: 503, body: expect.stringContaining('on any node') });
  const never = await ask('/api', [away]);
  expect(never).toMatchObject({
    status: 503,
    polls: 45,
    body: expect.stringContaining('ECONNREFUSED'),
  });
});
