import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { mock } from 'node:test';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { isForeign, losesLargePackets } from '@krillmanager/peers/diagnose-agent';
import { plainAgents } from '@krillmanager/peers/plain-port';
import { formedWorld } from './crash-scenarios.ts';

const [node] = (await formedWorld(1)).nodes;
const [facts, status] = [await node?.facts(), await node?.status()];

// Only a test lets time pass. Jest's fake timers would also stop the sockets.
beforeEach(() => {
  mock.timers.enable({ apis: ['setTimeout'] });
  mock.method(AbortSignal, 'timeout', (ms: number) => {
    const limit = new AbortController();
    setTimeout(() => limit.abort(), ms);
    return limit.signal;
  });
});
afterEach(() => mock.reset());

test.each([
  ['of a later release', { more: 1, storage: 'new word' }, true],
  ['without its optional fields', { brick: undefined, audit: undefined }, true],
  ['without its faults', { faults: undefined }, false],
  ['without its parts', { parts: undefined }, false],
  ['with a fault that is none', { faults: [null] }, false],
])('a status %s', async (_what, change, isTaken) => {
  const sent = { ...status, ...change };
  const agent = createServer((_question, answer) => answer.end(JSON.stringify(sent)));
  await once(agent.listen(0, '127.0.0.1'), 'listening');
  const got = await plainAgents((agent.address() as AddressInfo).port).plainStatus(
    parseIp('127.0.0.1'),
  );
  agent.close();
  expect(got).toEqual(isTaken ? { unverified: sent } : null);
});

test('an agent is waited for as long as told', async () => {
  const slow = createServer((_question, answer) => {
    mock.timers.tick(300);
    answer.end(JSON.stringify(facts));
  }).listen(0, '127.0.0.1');
  await once(slow, 'listening');
  const agents = plainAgents((slow.address() as AddressInfo).port);
  const here = parseIp('127.0.0.1');
  expect(await agents.plainFacts(here, 50)).toBeNull();
  expect(await agents.plainFacts(here, 10_000)).toEqual({ unverified: facts });
  slow.close();
});

test('a busy agent, or one whose Docker hangs, has some seconds for its answer', async () => {
  const slow = createServer(({ url }, answer) => {
    mock.timers.tick(3500);
    answer.end(JSON.stringify(url === '/status' ? status : facts));
  }).listen(0, '127.0.0.1');
  await once(slow, 'listening');
  const agents = plainAgents((slow.address() as AddressInfo).port);
  const here = parseIp('127.0.0.1');
  const answers = [
    await agents.plainStatus(here),
    await agents.plainFacts(here),
    await agents.enrol(here, { enrolment: '{}', seal: 's' }),
  ];
  expect(answers).toEqual([status, facts, facts].map((unverified) => ({ unverified })));
  slow.close();
});

test.each([
  [403, true],
  [200, false],
  [500, false],
])('an agent that answers %d: in another cluster: %s', async (status, expected) => {
  const agent = createServer((_question, answer) => answer.writeHead(status).end('{}'));
  await once(agent.listen(0, '127.0.0.1'), 'listening');
  expect(await isForeign(parseIp('127.0.0.1'), (agent.address() as AddressInfo).port)).toBe(
    expected,
  );
  agent.close();
});

test.each([
  [1400, true],
  [65_536, false],
  [0, false],
])('if requests up to %d bytes pass, large packets are lost: %s', async (bytes, expected) => {
  const agent = createServer(({ socket }, answer) =>
    socket.bytesRead > bytes ? socket.destroy() : answer.end(),
  );
  await once(agent.listen(0, '127.0.0.1'), 'listening');
  const { port } = agent.address() as AddressInfo;
  expect(await losesLargePackets(parseIp('127.0.0.1'), port)).toBe(expected);
  agent.close();
});
