import { createServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type HostFiles, krillTlsName } from '@krillmanager/core';
import { keptContext } from '@krillmanager/tls/certificates/kept-context';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { httpServer } from '../serve.ts';
import { krillMetrics } from './krill-metrics.ts';

const metrics = 'krill_cas 12\n'.repeat(100_000);
let krill: Server;
let tlsCa: string;

beforeAll(async () => {
  const certificates = opensslCertificates();
  const issuer = await certificates.issueCa('metrics', 1);
  const { certificate, key } = await certificates.server(issuer, [krillTlsName], 1);
  tlsCa = issuer.certificate;
  krill = createServer({ cert: certificate, key: key.reveal() }, ({ url }, answer) =>
    answer.writeHead(url === '/metrics' ? 200 : 404).end(metrics),
  );
  await new Promise<void>((resolve) => krill.listen(0, '127.0.0.1', resolve));
});
afterAll(() => void krill.close());

/** Asks an agent whose NGINX leads to this port. */
async function ask(port: number, ca = tlsCa) {
  const local = { read: async () => ca } as unknown as HostFiles;
  const route = krillMetrics(local, keptContext(), { host: '127.0.0.1', port });
  const agent = httpServer({ '/metrics/krill': route }).listen(0);
  const url = `http://127.0.0.1:${(agent.address() as AddressInfo).port}/metrics/krill`;
  const answer = await fetch(url);
  const text = await answer.text();
  const { status } = await fetch(url, { method: 'HEAD' });
  agent.close();
  return { status: answer.status, text, ofHead: status };
}

test("any node passes on all of Krill's own metrics", async () => {
  const { port } = krill.address() as AddressInfo;
  expect(await ask(port)).toEqual({ status: 200, text: metrics, ofHead: 200 });
});

test('if Krill runs nowhere, the answer says so', async () => {
  const { status, text } = await ask(1);
  expect([status, text]).toEqual([503, expect.stringContaining('Krill gives no metrics')]);
});

test('another program in the place of Krill is not believed', async () => {
  const { certificate } = await opensslCertificates().issueCa('other', 1);
  const { port } = krill.address() as AddressInfo;
  expect(await ask(port, certificate)).toMatchObject({ status: 503 });
});
