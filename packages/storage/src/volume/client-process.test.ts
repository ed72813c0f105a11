import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { clientBytes } from './client-memory.ts';
import { clientsOf, killClients } from './client-process.ts';

const client = ['/usr/sbin/glusterfs', '--process-name', 'fuse', '--volfile-id=/v', '/mnt/volume'];

let proc: string;
beforeEach(async () => {
  proc = temporaryDirectory();
  await writeFile(join(proc, 'uptime'), '1 1');
  await living(1, ['/sbin/init']);
});

/** @param root the number of the mount at its root */
async function living(pid: number, argv: readonly string[], root = 22): Promise<void> {
  await mkdir(join(proc, `${pid}`), { recursive: true });
  await writeFile(join(proc, `${pid}/mountinfo`), `${root} 1 8:1 / / rw - ext4 /dev/sda1 rw\n`);
  await writeFile(join(proc, `${pid}/cmdline`), argv.map((word) => `${word}\0`).join(''));
}

test.each<[string, readonly string[], boolean]>([
  ['the client of this mount', client, true],
  ['the client of another mount', client.with(-1, '/mnt/volume2'), false],
  ['a process that ended, and nobody waited for', [], false],
  ['somebody else who names it', ['stat', '/mnt/volume'], false],
  ['a brick', ['/usr/sbin/glusterfsd', '-s', 'host', '/mnt/volume'], false],
])('%s', async (_what, argv, serves) => {
  await living(77, argv);
  await mkdir(join(proc, '78'));
  expect(await clientsOf('/mnt/volume', proc)).toEqual(serves ? [77] : []);
});

test('the client of a container has other mounts', async () => {
  await living(77, client, 77);
  expect(await clientsOf('/mnt/volume', proc)).toEqual([]);
});

test.each<[string, readonly string[], boolean, NodeJS.Signals]>([
  ['a client that stands still is ended', client, true, 'SIGKILL'],
  ['a client that was mounted meanwhile is not', client, false, 'SIGTERM'],
  ['another process that has its number by now is not', ['sleep', '600'], true, 'SIGTERM'],
])('%s', async (_what, argv, hangs, signal) => {
  const still = spawn('sleep', ['600']);
  const pid = Number(still.pid);
  const ended = once(still, 'exit');
  still.kill('SIGSTOP');
  await living(pid, argv);
  await killClients('/mnt/volume', hangs ? [pid] : [], proc);
  for (const next of ['SIGTERM', 'SIGCONT'] as const) still.kill(next);
  expect(await ended).toEqual([null, signal]);
});

test('a client that has already ended is ignored', async () => {
  const short = spawn('true');
  await once(short, 'exit');
  await living(Number(short.pid), client);
  await killClients('/mnt/volume', [Number(short.pid)], proc);
});

test('after a remount, only the memory of the new client counts', async () => {
  expect(await clientBytes('/mnt/volume', proc)).toBeNull();
  for (const [pid, startedAt, kib] of [
    [77, 900, 20],
    [88, 5, 700],
  ] as const) {
    await living(pid, client);
    await writeFile(
      join(proc, `${pid}/stat`),
      `${pid} (glusterfs) S ${'0 '.repeat(18)}${startedAt} 0`,
    );
    await writeFile(join(proc, `${pid}/status`), `VmRSS:\t 999 kB\nRssAnon:\t  ${kib} kB\n`);
  }
  expect(await clientBytes('/mnt/volume', proc)).toBe(20 * 1024);
});
