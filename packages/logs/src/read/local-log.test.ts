import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import type { ContainerState } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import type { LogQuery } from '../log-entry.ts';
import { type LogPorts, localLog } from './local-log.ts';

interface Container {
  readonly id: string;
  startedAtMs: number;
  running: boolean;
  /** The seconds at which it wrote a line. */
  readonly wrote: number[];
}

const container = (id: string, running: boolean, ...wrote: number[]): Container => ({
  id,
  running,
  wrote,
  startedAtMs: wrote[0] ?? 0,
});

const timed = (id: string, second: number): string =>
  `2026-11-21T20:10:${String(second).padStart(2, '0')}.000000001Z ${id}${second}\n`;

/**
 * A dockerd for log tests. While the log is followed, one change `happens` after each look; then
 * the reader stops.
 */
function node(containers: Container[], happens: readonly (() => void)[] = []) {
  const signal = new AbortController();
  const left = [...happens];
  const closed: (() => void)[] = [];
  const ports: LogPorts = {
    logDirectory: '/nowhere',
    containers: {
      history: async () => containers.map((each) => ({ ...each }) as unknown as ContainerState),
    },
    readLog: async function* (id, { follow, tail, since }) {
      const found = containers.find((each) => each.id === id);
      if (!found) return;
      const from = since === null ? 0 : new Date(since).getUTCSeconds();
      const wanted = found.wrote.filter((second) => second >= from);
      const lines = tail === null ? wanted : wanted.slice(-tail);
      for (const second of lines) yield [{ error: false, bytes: Buffer.from(timed(id, second)) }];
      // A followed log ends when its container ends.
      if (follow && found.running) await new Promise<void>((resolve) => closed.push(resolve));
    },
    clock: {
      sleep: async () => {
        const next = left.shift();
        if (next) next();
        else signal.abort();
        for (const close of closed.splice(0)) close();
        await new Promise((resolve) => setImmediate(resolve));
      },
    },
  };
  return { ports, signal: signal.signal };
}

async function read({ ports, signal }: ReturnType<typeof node>, query: Partial<LogQuery> = {}) {
  const wanted = {
    source: 'krill',
    follow: false,
    tail: null,
    since: null,
    until: null,
    ...query,
  } as const;
  const entries = await localLog(ports, wanted, signal);
  if (entries === null) return null;
  const lines: string[] = [];
  for await (const some of entries) lines.push(...some.map(({ line }) => line));
  return lines.join(' ');
}

describe('the log of a service on a node', () => {
  test.each([
    ['that never ran here', [], null, null],
    ['that runs', [container('a', true, 1, 2)], null, 'a1 a2'],
    ['that has crashed, or moved away', [container('a', false, 1, 2)], null, 'a1 a2'],
    ['that was replaced', [container('a', false, 1, 2), container('b', true, 3)], null, 'a1 a2 b3'],
    ['its end', [container('a', false, 1, 2), container('b', true, 3)], 2, 'a2 b3'],
    ['nothing of it', [container('a', true, 1, 2)], 0, ''],
  ])('%s', async (_what, containers, tail, lines) => {
    expect(await read(node(containers), { tail })).toBe(lines);
  });
});

describe('a log that is followed', () => {
  test('goes on when the service is replaced, without a line twice', async () => {
    const a = container('a', true, 1, 2);
    const containers = [a];
    const replaced = () => {
      Object.assign(a, { running: false }).wrote.push(3);
      containers.push(container('b', true, 4));
    };
    const lines = await read(node(containers, [replaced, () => undefined]), { follow: true });
    expect(lines).toBe('a1 a2 a3 b4');
  });

  test('goes on when its container is started again, also when that has crashed since', async () => {
    const a = container('a', true, 1);
    const restarted = () => void Object.assign(a, { startedAtMs: 2 }).wrote.push(2);
    const crashed = () => void Object.assign(a, { startedAtMs: 3, running: false }).wrote.push(3);
    const followed = node([a], [restarted, crashed, () => undefined]);
    expect(await read(followed, { follow: true, tail: 0 })).toBe('a2 a3');
  });

  test('begins when the service comes to this node', async () => {
    const containers: Container[] = [];
    const comes = () => void containers.push(container('a', true, 5));
    expect(await read(node(containers, [comes, () => undefined]), { follow: true })).toBe('a5');
  });
});

test('requests come from the access log, errors from the container', async () => {
  const logDirectory = temporaryDirectory();
  const access = [
    '1 [2026-11-21T20:10:01.000+00:00] one',
    '3 [2026-11-21T20:10:03.000+00:00] three',
  ];
  writeFileSync(join(logDirectory, 'nginx.log'), `${access.join('\n')}\n`);
  const { ports, signal } = node([container('a', false, 2)]);
  const query = { source: 'nginx', tail: 2 } as const;
  expect(await read({ ports: { ...ports, logDirectory }, signal }, query)).toBe(`a2 ${access[1]}`);
  const silent = { history: () => Promise.reject(new Error('Docker is down')) };
  expect(await read({ ports: { ...ports, logDirectory, containers: silent }, signal }, query)).toBe(
    access.join(' '),
  );
});

test("NGINX's lines lose their query strings, and those of Krill do not", async () => {
  const logDirectory = temporaryDirectory();
  const access = (query: string) => `1 [2026-11-21T20:10:01.000+00:00] "GET /ui?${query} HTTP/2.0"`;
  writeFileSync(join(logDirectory, 'nginx.log'), `${access('token=a')}\n`);
  const { ports, signal } = node([container('referrer: /ui?token=', false, 2)]);
  const here = { ports: { ...ports, logDirectory }, signal };
  expect(await read(here, { source: 'nginx' })).toBe(
    `${access('[removed]')} referrer: /ui?[removed]`,
  );
  expect(await read(here)).toBe('referrer: /ui?token=2');
});
