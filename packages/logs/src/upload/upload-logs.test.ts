import { existsSync } from 'node:fs';
import { appendFile, mkdir, readdir, rm, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { RemoteServer } from '@krillmanager/testkit/remote-server';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { testIfRoot } from '@krillmanager/testkit/test-if-root';
import { uploadLogs } from './upload-logs.ts';

const settings = { remote: 'store:bucket/logs', format: 'json', keepDays: 14 } as const;
let directory: string;
let server: RemoteServer;
let nowMs = Date.now();

beforeAll(async () => {
  directory = temporaryDirectory();
  for (const name of ['access', 'messages/rfc8181/ca/sent']) {
    await mkdir(join(directory, name), { recursive: true });
  }
  server = new RemoteServer('127.0.18.12', directory);
  await server.start();
});
afterAll(async () => {
  await server.stop();
});

const upload = (now = () => nowMs) =>
  uploadLogs(settings, {
    accessLogs: join(directory, 'access'),
    messages: join(directory, 'messages'),
    upload: join(directory, 'upload'),
    host: 'h1',
    now,
  });
const write = (hour: string) =>
  appendFile(
    join(directory, 'access/nginx.log'),
    `192.0.2.1 [2026-12-23T${hour}:00:00.000+00:00] r "GET / HTTP/1.1" 200 5 "" 0.001\n`,
  );
const hours = () => server.files('bucket/logs/2026').map((path) => path.slice(6, 8));
const messages = 'messages/rfc8181/ca/sent';
async function exchange(name: string, hoursAgo: number) {
  const path = join(directory, messages, name);
  await writeFile(path, name);
  const time = Date.now() / 1000 - hoursAgo * 3600;
  await utimes(path, time, time);
}

testIfRoot("Krill's messages are copied every hour, and stay here for two days", async () => {
  await exchange('1.sent', 50);
  await exchange('2.sent', 1);
  await upload();
  const there = () => server.files('bucket/logs/rfc_trail').map((path) => basename(path));
  expect(there()).toEqual(['1.sent', '2.sent']);
  expect(await readdir(join(directory, messages))).toEqual(['2.sent']);
  await exchange('3.sent', 0.1);
  await upload();
  expect(there()).toHaveLength(2);
  nowMs += hourMs;
  await upload();
  expect(there()).toEqual(['1.sent', '2.sent', '3.sent']);
});

testIfRoot('lines come once, also after a day without the server', async () => {
  await rm(join(directory, 'messages'), { recursive: true });
  await write('01');
  await upload();
  await server.stop();
  await write('02');
  await expect(upload()).rejects.toThrow(/^rclone: .*connection refused/);
  await write('03');
  await expect(upload()).rejects.toThrow(/^rclone: .*connection refused/);
  await server.start();
  await upload();
  await upload();
  expect(hours()).toEqual(['01', '02', '03']);
});

testIfRoot('lines come once if the server restarts before their file is recorded', async () => {
  await appendFile(join(directory, 'access/rsyncd.log'), '2026/12/23 04:00:00 [7] connect\n');
  const dieAfterPacking = (): number => {
    if (existsSync(join(directory, 'upload/ready'))) throw new Error('killed');
    return nowMs;
  };
  await expect(upload(dieAfterPacking)).rejects.toThrow('killed');
  // NGINX's file now gets the number that rsyncd's file had.
  await write('05');
  await upload();
  expect(hours().filter((hour) => hour >= '04')).toEqual(['04', '05']);
});
