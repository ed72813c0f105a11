import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import type { Route } from '@krillmanager/host';
import { agentsClient } from '@krillmanager/peers/agents-client';
import { openClusterPort } from '@krillmanager/peers/cluster-port/cluster-port';
import { identityOf } from '@krillmanager/peers/testing/identity-of';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { formedWorld } from './crash-scenarios.ts';

const [self, peer] = [parseIp('127.0.0.3'), parseIp('127.0.0.4')];
const scratch = temporaryDirectory();
const newCa = () => opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
const [ca, otherCa] = [await newCa(), await newCa()];
const [own, peers] = [await identityOf(self, ca, scratch), await identityOf(peer, ca, scratch)];
const status = await (await formedWorld(1)).nodes[0]?.status();
const plainStatus = { ...status, doing: 'answering on the plain port' };
const membership = { cluster: { id: 'c1', epoch: 2 }, nodes: [peer] };
const socketPath = `${scratch}/agent.sock`;

const servers: { close: () => unknown }[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function listen(server: Server, host: string): Promise<number> {
  servers.push(server);
  await once(server.listen(0, host), 'listening');
  return (server.address() as AddressInfo).port;
}

const answering = (body: unknown) =>
  createServer((_request, response) => response.end(JSON.stringify(body)));

/** In every test, something answers on the plain port. */
const clientOf = async (clusterPort: number, at = peer, plainAnswer: object = plainStatus) =>
  agentsClient({
    socketPath,
    clusterPort,
    plainPort: await listen(answering(plainAnswer), at),
    isOwn: (ip) => ip === self,
    identity: async () => own,
  });

async function agent(options = {}): Promise<number> {
  const server = await openClusterPort({
    self: peer,
    port: 0,
    identity: peers,
    isNode: () => true,
    membership: () => membership,
    state: () => ({ volume: true, majority: true, manager: true }),
    routes: { '/status': async (_query, response) => void response.end(JSON.stringify(status)) },
    ...options,
  });
  servers.push(server);
  return server.port;
}

const answeringNotFound = ({ key, certificate: cert } = peers) =>
  listen(
    createTlsServer({ key: key.reveal(), cert }, (_request, response) =>
      response.writeHead(404).end(),
    ),
    peer,
  );

async function closedPort(): Promise<number> {
  const port = await agent();
  servers.pop()?.close();
  return port;
}

test('a member answers over mutual TLS', async () => {
  expect(await (await clientOf(await agent())).status(peer)).toEqual(status);
});

test.each([
  ['is closed', closedPort],
  ['lacks the route, as during the check at boot', () => agent({ routes: {} })],
])('the plain port does not stand in if the cluster port %s', async (_what, open) => {
  const client = await clientOf(await open());
  expect(await client.status(peer)).toBeNull();
  expect(await client.membership(peer)).toBeNull();
  expect(await client.report(peer)).toEqual({ unverified: plainStatus });
});

test.each([
  ['is of another TLS CA', async () => answeringNotFound(await identityOf(peer, otherCa, scratch))],
  ['refuses ours', () => agent({ identity: { ...peers, tlsCa: otherCa.certificate } })],
])('only an unverified membership comes from a server that %s', async (_what, open) => {
  const client = await clientOf(await open());
  expect(await client.status(peer)).toBeNull();
  expect(await client.membership(peer)).toEqual({ unverified: plainStatus });
});

test('a former member gets the epoch and the list of nodes, and nothing else', async () => {
  const client = await clientOf(await agent({ isNode: () => false }));
  expect(await client.membership(peer)).toEqual(membership);
  expect(await client.status(peer)).toBeNull();
});

test('the plain port does not stand in after any 404', async () => {
  expect(await (await clientOf(await answeringNotFound())).status(peer)).toBeNull();
});

test('the HTTPS key comes over mutual TLS, and never from the plain port', async () => {
  const pair = { certificate: 'certificate', key: 'key' };
  const route: Route = async (_query, response) => void response.end(JSON.stringify(pair));
  const client = await clientOf(await agent({ routes: { '/server-pair': route } }));
  expect(await client.serverPair(peer)).toEqual(pair);
  expect(await (await clientOf(await answeringNotFound(), peer, pair)).serverPair(peer)).toBeNull();
});

test("this server's agent answers on its socket, and no other program in its place", async () => {
  const client = await clientOf(await closedPort(), self);
  expect(await client.status(self)).toBeNull();
  const server = answering(status);
  servers.push(server);
  await once(server.listen(socketPath), 'listening');
  expect(await client.status(self)).toEqual(status);
});

test('idle connections without a certificate do not keep a member out', async () => {
  const port = await agent();
  const idle = Array.from({ length: 250 }, () => connect(port, peer).on('error', () => undefined));
  await Promise.all(idle.map((socket) => once(socket, 'connect')));
  expect(await (await clientOf(port)).status(peer)).toEqual(status);
  for (const socket of idle) socket.destroy();
});
