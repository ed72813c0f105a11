import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { killedWithSupervisor } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { waitUntil } from '@krillmanager/testkit/until';
import { krillPathsBelow } from '../paths.ts';
import { awaitOpenCalls, hasOomKill, withPhases } from './end-krill.ts';
import type { KrillProcess } from './krill-process.ts';

async function openCall() {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const { port } = server.address() as AddressInfo;
  const call = connect(port, '127.0.0.1');
  await once(server, 'connection');
  return { server, port, call };
}

function supervised(port: number, paths = krillPathsBelow(temporaryDirectory())) {
  mkdirSync(dirname(paths.phase), { recursive: true });
  const log: string[] = [];
  const exit = Promise.withResolvers<Awaited<KrillProcess['ended']>>();
  const child = { ended: exit.promise, stop: () => log.push('TERM'), kill: () => log.push('KILL') };
  const krill = withPhases(child as unknown as KrillProcess, port, {
    paths,
    log: (line) => log.push(line),
  });
  const phase = () => JSON.parse(readFileSync(paths.phase, 'utf8')).phase;
  return { krill, log, exit, paths, phase };
}

test('a planned stop waits for the open call, and leaves no phase', async () => {
  const { server, port, call } = await openCall();
  const { krill, log, exit, paths, phase } = supervised(port);
  krill.stop();
  server.close();
  await pause(400);
  expect([phase(), log]).toEqual(['stopping', []]);
  call.destroy();
  await waitUntil(() => log.includes('TERM'), 'the signal');
  exit.resolve({ code: null, how: 'SIGTERM' });
  await krill.ended;
  krill.kill();
  expect(existsSync(paths.phase)).toBe(false);
});

test('a kill does not wait, even during a planned stop', async () => {
  const { server, port, call } = await openCall();
  const { krill, log, phase } = supervised(port);
  krill.stop();
  krill.kill();
  expect([phase(), log]).toEqual(['killed', ['KILL']]);
  call.destroy();
  server.close();
});

test('the wait ends if nobody closes the port, and a call stays open', async () => {
  const { server, port, call } = await openCall();
  let checks = 0;
  expect(await awaitOpenCalls(port, () => 4000 * checks++)).toBe(1);
  call.destroy();
  server.close();
});

test('a phase that was left behind shows a killed supervisor', () => {
  expect(supervised(1, supervised(1).paths).log).toEqual([killedWithSupervisor]);
});

test.each([
  ['memory.events', 'oom 1\noom_kill 1\n', true],
  ['memory.events', 'oom 1\noom_kill 0\n', false],
  ['memory/memory.oom_control', 'oom_kill_disable 0\nunder_oom 0\noom_kill 2\n', true],
])('%s with %j shows a lack of memory: %s', async (name, text, isOom) => {
  const paths = krillPathsBelow(temporaryDirectory());
  mkdirSync(join(paths.cgroup, 'memory'), { recursive: true });
  writeFileSync(join(paths.cgroup, name), text);
  expect(await hasOomKill(paths)).toBe(isOom);
});
