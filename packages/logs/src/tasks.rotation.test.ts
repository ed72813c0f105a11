import {
  appendFileSync,
  chownSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect } from '@jest/globals';
import { type ContainerState, dayMs, usualSettings } from '@krillmanager/core';
import { hostFiles } from '@krillmanager/host';
import { problemIn } from '@krillmanager/tasks/testing/problem-in';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { testIfRoot } from '@krillmanager/testkit/test-if-root';
import { logRotation, makeAccessLog } from './log-rotation.ts';
import { rotateLogs } from './tasks.ts';

const log = { ...usualSettings.log, keepMiB: 64 };
const largestBytes = 2 * 1024 * 1024;
const noon = Date.parse('2026-11-21T12:00:00Z');
const line = '192.0.2.1 [2026-11-21T12:00:00.000+00:00] rrdp.example.net "GET / HTTP/1.1" 200\n';
let directory: string;
let nowMs: number;
let containers: ContainerState[];
let rotation: ReturnType<typeof tryTasks>;

const container = (name: string) => ({ name }) as ContainerState;
const poll = () => rotation.poll({ localState: { settings: { log } }, containers });
const names = () => readdirSync(directory);
const path = (name: string) => join(directory, name);

beforeEach(async () => {
  directory = temporaryDirectory();
  nowMs = noon;
  containers = [container('nginx'), container('krillsync')];
  const ports = {
    local: hostFiles(),
    clock: { now: () => nowMs },
  };
  rotation = tryTasks(rotateLogs, { logs: { rotate: logRotation(ports, directory) } });
  await makeAccessLog(ports.local, 'nginx', directory);
  await makeAccessLog(ports.local, 'krillsync', directory);
  await poll();
});

testIfRoot('a log that is small and of today stays', async () => {
  appendFileSync(path('nginx.log'), line);
  await poll();
  expect(names()).toEqual(['nginx.log']);
});

testIfRoot('a large log is rotated', async () => {
  appendFileSync(path('nginx.log'), Buffer.alloc(largestBytes + 1));
  await poll();
  expect(names()).toEqual(['nginx.log', 'nginx.log-20261121T120000000Z']);
  expect(statSync(path('nginx.log'))).toMatchObject({ size: 0, uid: 0, gid: 0 });
});

testIfRoot('a log that begins on an earlier day is rotated', async () => {
  appendFileSync(path('nginx.log'), line);
  nowMs = Date.parse('2026-11-22T00:00:01Z');
  await poll();
  expect(readFileSync(path('nginx.log-20261122T000001000Z'), 'utf8')).toBe(line);
});

testIfRoot('a log that was removed or has another owner is created again', async () => {
  rmSync(path('nginx.log'));
  await poll();
  expect(names()).toEqual(['nginx.log']);
  rmSync(path('nginx.log'));
  writeFileSync(path('nginx.log'), line);
  chownSync(path('nginx.log'), 33, 0);
  await poll();
  expect(names()).toHaveLength(2);
  expect(statSync(path('nginx.log'))).toMatchObject({ uid: 0, mode: 0o100640 });
});

testIfRoot('the oldest logs go when they are too old, or all are too large together', async () => {
  const rotated = (name: string, { days, MiB }: { days: number; MiB: number }) => {
    writeFileSync(path(name), Buffer.alloc(MiB * 1024 * 1024));
    utimesSync(path(name), (noon - days * dayMs) / 1000, (noon - days * dayMs) / 1000);
  };
  rotated('nginx.log-1', { days: 15, MiB: 0 });
  rotated('nginx.log-2', { days: 13, MiB: 1 });
  rotated('rsyncd.log-3', { days: 2, MiB: 30 });
  rotated('nginx.log-4', { days: 1, MiB: 32 });
  await poll();
  expect(names()).toEqual(['nginx.log', 'nginx.log-4', 'rsyncd.log-3']);
});

testIfRoot('a rotation that fails is a problem until one succeeds', async () => {
  rmSync(directory, { recursive: true });
  writeFileSync(directory, '');
  await poll();
  expect(problemIn(rotation)).toContain(' are not rotated: ');
  rmSync(directory);
  await poll();
  expect(problemIn(rotation)).toBeNull();
});

testIfRoot('old logs are removed also if the disk has no room for a new one', async () => {
  const local = { ...hostFiles(), write: () => Promise.reject(new Error('no space left')) };
  const ports = {
    local,
    clock: { now: () => noon },
  };
  rotation = tryTasks(rotateLogs, { logs: { rotate: logRotation(ports, directory) } });
  rmSync(path('nginx.log'));
  writeFileSync(path('nginx.log-old'), line);
  utimesSync(path('nginx.log-old'), 1, 1);
  await poll();
  expect(problemIn(rotation)).toContain('no space left');
  expect(names()).toEqual([]);
});
