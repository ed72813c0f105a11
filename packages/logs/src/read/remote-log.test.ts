import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { type ContainerState, parseIp } from '@krillmanager/core';
import {
  type ClusterPort,
  type Dial,
  openClusterPort,
} from '@krillmanager/peers/cluster-port/cluster-port';
import { identityOf } from '@krillmanager/peers/testing/identity-of';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { opensslCertificates } from '@krillmanager/tls/certificates/openssl-certificates';
import { type LogEntry, type LogQuery, logSources } from '../log-entry.ts';
import type { LogPorts } from './local-log.ts';
import { logsRoute, remoteLog } from './remote-log.ts';

const self = parseIp('127.0.0.1');
const answerMs = 500;
const query: LogQuery = {
  source: logSources[0],
  follow: true,
  tail: null,
  since: null,
  until: null,
};
const entry = (line: string): LogEntry => ({ at: '2026-12-17T12:00:00Z', error: false, line });
let scratch: string;
let server: ClusterPort;
let way: Dial;
let answer: (to: ServerResponse) => Promise<void>;

beforeEach(async () => {
  scratch = temporaryDirectory();
  const tlsCa = await opensslCertificates({ scratch }).issueCa('Krill Manager', 3650);
  const identity = await identityOf(self, tlsCa, scratch);
  server = await openClusterPort({
    self,
    port: 0,
    identity,
    isNode: () => true,
    state: () => ({ volume: true, majority: true, manager: true }),
    routes: { '/logs': (_query, to) => answer(to) },
  });
  way = { self, peer: self, port: server.port, identity };
});
afterEach(() => {
  server.close();
});

test('goes on for longer than an answer may take to begin', async () => {
  // On a busy machine, the TLS handshake alone can take `answerMs`.
  const limitMs = 6 * answerMs;
  answer = async (to) => {
    to.write(`${JSON.stringify(entry('first'))}\n`);
    await pause(limitMs + answerMs);
    to.end(`${JSON.stringify(entry('second'))}\n`);
  };
  const lines: string[] = [];
  for await (const some of (await remoteLog(way, query, limitMs)) ?? []) {
    lines.push(...some.map(({ line }) => line));
  }
  expect(lines).toEqual(['first', 'second']);
});

test('that does not begin in time is an error', async () => {
  answer = async () => undefined;
  await expect(remoteLog(way, query, answerMs)).rejects.toThrow(`no answer in ${answerMs} ms`);
});

const containers = Array.from({ length: 5 }, (_, at) => ({ id: String(at), running: false }));
const line = `2026-11-21T20:10:00.000000001Z ${'x'.repeat(2000)}\n`;
const lines = 2000;

/** All containers together have more log than a connection accepts at once. */
const ports = (read: string[]): LogPorts => ({
  logDirectory: '/nowhere',
  containers: {
    history: async (name) =>
      name === 'krill' ? (containers as unknown as readonly ContainerState[]) : [],
  },
  readLog: async function* (id) {
    read.push(id);
    yield Array.from({ length: lines }, () => ({ error: false, bytes: Buffer.from(line) }));
  },
  clock: { sleep: async () => undefined },
});

async function asked(source: string, use: (answer: IncomingMessage) => Promise<void>) {
  const read: string[] = [];
  const route = logsRoute(ports(read));
  const { signal } = new AbortController();
  const query = new URLSearchParams({ source });
  const server = createServer((_question, answer) => void route(query, answer, signal));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const answer = await new Promise<IncomingMessage>((resolve) =>
    get({ port, host: '127.0.0.1', agent: false }, resolve),
  );
  await use(answer);
  server.close();
  return read;
}

test('a slow reader gets all lines, and each log is read after the one before was sent', async () => {
  await asked('krill', async (answer) => {
    expect((await text(answer)).split('\n')).toHaveLength(containers.length * lines + 1);
  });
  const read = await asked('krill', async (answer) => {
    await new Promise((resolve) => answer.once('readable', resolve));
    answer.destroy();
  });
  expect(read.length).toBeLessThan(containers.length);
});

test('of a service that has never run here there is none', async () => {
  await asked('nginx', async (answer) => {
    expect(answer.resume().statusCode).toBe(404);
  });
});
