import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { checkKey, type TlsFiles } from './check-key.ts';

function makeKey(name: string) {
  const options = `req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=${name}`.split(' ');
  const pem = execFileSync('openssl', options, { encoding: 'utf8', stdio: 'pipe' });
  return { key: pem, cert: pem.slice(pem.indexOf('-----BEGIN CERTIFICATE')) };
}

const host = parseIp('127.0.0.1');
const [own, peer, foreign] = [makeKey('own'), makeKey('peer'), makeKey('peer')];
const files = { ...own, ca: own.cert + peer.cert };

async function checkServer(server: Server, tls: TlsFiles | null, isUp = true) {
  server.on('connection', (socket) => socket.on('error', () => undefined));
  server.on('secureConnection', (socket) => socket.on('error', () => undefined));
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  if (!isUp) await once(server.close(), 'close');
  return checkKey(host, tls, port).finally(() => server.close());
}

test.each([
  ['proved', 'a trusted key', () => createTlsServer(peer)],
  ['stranger', 'another key with the same name', () => createTlsServer(foreign)],
  ['stranger', 'a closed connection', () => createServer((socket) => socket.destroy())],
  ['stranger', 'plain text', () => createServer((socket) => socket.end('hello, who is it?\n'))],
] as const)('%s: %s', async (expected, _what, makeServer) => {
  expect(await checkServer(makeServer(), files)).toBe(expected);
});

test('a closed port is no stranger', async () => {
  expect(await checkServer(createServer(), files, false)).toBe('silent');
});

test('without TLS, a listener is all that a node can show', async () => {
  expect(await checkServer(createServer(), null)).toBe('proved');
  expect(await checkServer(createServer(), null, false)).toBe('silent');
});
