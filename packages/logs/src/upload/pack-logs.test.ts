import { appendFileSync, mkdtempSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { type Packing, packLogs } from './pack-logs.ts';

let root: string;
let from: string;
let packing: Packing;
/** What is on the disk. */
let saved: Packing['state'];
const most = 1e9;

const request = (time: string, path = '/') =>
  `192.0.2.1 [2026-12-23T${time}+00:00] rrdp.example.net "GET ${path} HTTP/1.1" 200 5 "é" 0.001`;
const write = (name: string, ...lines: string[]) =>
  appendFileSync(join(from, name), lines.map((line) => `${line}\n`).join(''));
const run = (bytes = most, save = packing.save) =>
  packLogs({ ...packing, state: saved, save }, bytes);
const names = () =>
  readdirSync(packing.to, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.gz'))
    .toSorted();
const linesOf = (name: string) =>
  gunzipSync(readFileSync(join(packing.to, name)))
    .toString()
    .trimEnd()
    .split('\n');
const messages = () =>
  names()
    .flatMap(linesOf)
    .map((line) => JSON.parse(line).message);

beforeEach(() => {
  root = temporaryDirectory();
  from = mkdtempSync(join(root, 'access-'));
  saved = { next: 1, packed: {} };
  packing = {
    from,
    to: mkdtempSync(join(root, 'ready-')),
    host: 'h1',
    format: 'json',
    now: () => 0,
    state: saved,
    save: async (state) => {
      saved = state;
    },
  };
});

test('each hour has a file, in which each line is a record', async () => {
  write('nginx.log', request('09:59:59.100', '/a'), request('10:00:00.000', '/b'));
  write('rsyncd.log', '2026/12/23 10:05:00 [7] connect from 192.0.2.1');
  await run();
  expect(names()).toEqual([
    '2026/12/23/09/h1/nginx.1.gz',
    '2026/12/23/10/h1/nginx.2.gz',
    '2026/12/23/10/h1/rsyncd.3.gz',
  ]);
  expect(linesOf('2026/12/23/09/h1/nginx.1.gz').map((line) => JSON.parse(line))).toEqual([
    {
      hostname: 'h1',
      source: 'nginx',
      syslog_id: 'nginx',
      ts_epoch_ms: Date.parse('2026-12-23T09:59:59.100Z'),
      message: request('09:59:59.100', '/a'),
    },
  ]);
});

test('plain lines stay as they are', async () => {
  packing = { ...packing, format: 'plain' };
  write('nginx.log', request('10:00:00.000', '/a'), request('10:00:00.001', '/b'));
  await run();
  expect(names().flatMap(linesOf)).toEqual([
    request('10:00:00.000', '/a'),
    request('10:00:00.001', '/b'),
  ]);
});

test('a line is packed once, also if the log is rotated and still written to', async () => {
  write('nginx.log', request('10:00:00.000', '/1'));
  appendFileSync(join(from, 'nginx.log'), request('10:00:01.000', '/2'));
  await run();
  expect(messages()).toEqual([request('10:00:00.000', '/1')]);
  renameSync(join(from, 'nginx.log'), join(from, 'nginx.log-20261223T100002000Z'));
  write('nginx.log', request('10:00:03.000', '/4'));
  await run();
  write('nginx.log-20261223T100002000Z', '', request('10:00:02.000', '/3'));
  await run();
  expect(await run()).toBe(0);
  expect(messages().toSorted()).toEqual(
    [1, 2, 3, 4].map((n) => request(`10:00:0${n - 1}.000`, `/${n}`)),
  );
});

test('lines that are slightly out of order stay in their batch', async () => {
  write('nginx.log', request('10:59:59.999', '/1'), request('11:00:00.001', '/2'));
  await run();
  write('nginx.log', request('10:59:59.998', '/3'), request('11:00:00.002', '/4'));
  await run();
  expect(messages().toSorted()).toHaveLength(4);
});

test('wherever it is killed, the next run loses no line and repeats none', async () => {
  const written = Array.from({ length: 8 }, (_, at) => request(`0${at}:00:00.000`, `/${at}`));
  write('nginx.log-20261223T040000000Z', ...written.slice(0, 4));
  write('nginx.log', ...written.slice(4));
  for (let saves = 0; saves < 8; saves += 1) {
    let left = saves % 3;
    const dying = async (state: Packing['state']) => {
      if (left === 0) throw new Error('killed');
      left -= 1;
      saved = state;
    };
    await run(most, dying).catch(() => undefined);
  }
  while ((await run(1)) > 0);
  expect(messages()).toEqual(written);
});

test.each(['json', 'plain'] as const)('no query string is packed as %s', async (format) => {
  packing = { ...packing, format };
  write('nginx.log', request('10:00:00.000', '/ui/login?token=secret&id=joe'));
  await run();
  const lines = format === 'json' ? messages() : names().flatMap(linesOf);
  expect(lines).toEqual([request('10:00:00.000', '/ui/login?[removed]')]);
});
