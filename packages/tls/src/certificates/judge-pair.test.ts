import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { createServer } from 'node:tls';
import { beforeAll, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { judgeServer } from './judge-pair.ts';
import { type Chain, issueChain, publicPolicy } from './testing/issue-chain.ts';

const names = ['krill.example.net', 'rrdp.example.net'];
let dir = '';
let chain: Chain;
beforeAll(async () => {
  dir = temporaryDirectory();
  chain = await issueChain(dir, names);
});

/** The verdict of a client on a server with this certificate. */
async function judge(cert: string, key: string, tlsCa: string | null) {
  const server = createServer({ cert, key });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    return await judgeServer({
      port: (server.address() as AddressInfo).port,
      names,
      tlsCa,
    });
  } finally {
    server.close();
  }
}

test('a server with its whole chain is verified', async () => {
  const { certificate, key } = await chain.server();
  const whole = certificate + chain.intermediate.certificate;
  expect(await judge(whole, key.reveal(), chain.root.certificate)).toEqual({});
  // The root is unknown here, which is not the server's fault.
  expect(await judge(whole, key.reveal(), null)).toEqual({});
});

test('a server without the intermediate is not', async () => {
  const { certificate, key } = await chain.server({ extensions: [publicPolicy] });
  const { fault } = await judge(certificate, key.reveal(), null);
  expect(fault).toMatch(/^comes without the certificate of "Try Intermediate"/);
});

test('a server of another authority than the only trusted one is not', async () => {
  const { certificate, key } = await chain.server();
  const other = await issueChain(dir, names);
  const { fault } = await judge(certificate, key.reveal(), other.root.certificate);
  expect(fault).toMatch(/^is not from the cluster's own TLS CA/);
});

test('a server with another name is not', async () => {
  const { certificate, key } = await chain.server({ names: names.slice(1) });
  const { fault } = await judge(certificate, key.reveal(), null);
  expect(fault).toBe(
    'would be refused by clients: it is not for krill.example.net, but for rrdp.example.net',
  );
});
