import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals';
import { mebibyte, minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { addMirror } from '../harness/add-mirror.ts';
import { Cluster } from '../harness/cluster.ts';
import { idleNginxMemory, memoryWithSockets } from '../harness/container-memory.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { Crowd, snapshotBytes } from './crowd.ts';
import { startSlowRsync } from './slow-rsync.ts';

jest.setTimeout(10 * minuteMs);

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-crowd',
  net: '10.47.0',
  net6: 'fd47::',
});
const { lab } = cluster;
const crowd = new Crowd(cluster);
const [node, mirror] = ['h1', 'h2'] as const;
const allRoas = smallTestbed.cas * smallTestbed.roas;
const bytesPerDownload = 200_000;

beforeAll(async () => {
  await cluster.form([node]);
  await lab.up(2);
  await addMirror(cluster, mirror, [cluster.ip(node)]);
  await crowd.addAddresses();
  await crowd.putSnapshot(node);
});
afterEach(async () => {
  crowd.downloads.stop();
  for (const host of [node, mirror])
    await eventually(
      () => lab.sh(host, "ss -Htn state established 'sport = :443' | wc -l"),
      (count) => Number(count) < 10,
      minuteMs,
    );
});
afterAll(() => lab.down());

const admitted = (statuses: readonly number[]): number =>
  statuses.filter((status) => status === 200).length;

const pidsOf = (program: string) => lab.sh(node, `pgrep --exact ${program}`);

/** A socket's buffer grows during the first seconds. */
async function settledMemory(host: LabHost, service: string): Promise<number> {
  await sleep(10_000);
  return memoryWithSockets(lab, host, service);
}

async function expectSmallDownloads(host: LabHost, count: number, isHttp2: boolean) {
  const idleBytes = await idleNginxMemory(lab, host);
  expect(admitted(await crowd.download(host, count, { isHttp2 }))).toBe(count);
  const bytes = (await settledMemory(host, 'nginx')) - idleBytes;
  console.log(`${Math.round(bytes / count / 1000)} kB for each download`);
  expect(bytes / count).toBeLessThan(bytesPerDownload);
}

test('rpki-client validates during 900 slow downloads, and a node holds 1,000', async () => {
  await expectSmallDownloads(node, 900, false);
  expect(await cluster.vrpsOn(node)).toHaveLength(allRoas);
  expect(admitted(await crowd.download(node, 100))).toBe(100);
});

test('downloads over HTTP/2 are as small', () => expectSmallDownloads(node, 300, true));

test('rpki-client validates while one address takes all that it can', async () => {
  const statuses = await crowd.download(node, 600, { addresses: 1 });
  expect(new Set(statuses)).toEqual(new Set([200, 503]));
  expect(admitted(statuses)).toBeLessThanOrEqual(320);
  expect(await cluster.vrpsOn(node)).toHaveLength(allRoas);
});

test('beyond its capacity, a node refuses new downloads, stays healthy and finishes the others', async () => {
  const pids = await pidsOf('nginx');
  const statuses = await crowd.download(node, 1700);
  expect(new Set(statuses)).toEqual(new Set([200, 503]));
  const spoolsBytes = 170 * mebibyte;
  expect((await settledMemory(node, 'nginx')) + spoolsBytes).toBeLessThan(0.9 * 512 * mebibyte);
  expect(await cluster.status(node)).toMatchObject({ ok: true });
  expect(await crowd.downloads.finish(10)).toEqual(Array(10).fill(snapshotBytes));
  expect(await pidsOf('nginx')).toBe(pids);
});

test('a mirror that lacks the snapshot passes it on within its memory', async () => {
  await crowd.download(mirror, 400);
  expect(await settledMemory(mirror, 'nginx')).toBeLessThan(0.6 * 512 * mebibyte);
  expect(await crowd.downloads.finish(2)).toEqual([snapshotBytes, snapshotBytes]);
});

test("downloads from a mirror's disk are as small", async () => {
  await crowd.putSnapshot(mirror);
  await expectSmallDownloads(mirror, 300, false);
});

test('rsyncd holds its 200 slow transfers within its memory', async () => {
  // Not in the module "repo": krillsync replaces a tree that has a file too many.
  const file = `${paths.serving}/ta/large`;
  await lab.sh(node, `umask 022; truncate -s ${snapshotBytes} ${file}`);
  const stop = await startSlowRsync(cluster.ip(node), 'ta/large', 200);
  const bytes = await settledMemory(node, 'rsyncd').finally(stop);
  await lab.sh(node, `rm -f ${file}`);
  console.log(`${Math.round(bytes / 200 / 1000)} kB for each transfer`);
  expect(bytes).toBeLessThan(0.6 * 512 * mebibyte);
});

// GET costs more than POST. With an attempt every 0.5 s, each took over 700 kB.
test('requests that wait for Krill for two minutes stay small', async () => {
  const chain = 'add chain inet away out { type filter hook output priority 0; }';
  const rule = 'add rule inet away out tcp dport 3000 reject with tcp reset';
  const idleBytes = await idleNginxMemory(lab, node);
  await lab.sh(node, `nft 'add table inet away; ${chain}; ${rule}'`);
  const count = 160;
  const burst = `curl -skZ --parallel-immediate --parallel-max ${count} --http1.1 'https://krill.lab/api/[1-${count}]'`;
  const answers = lab.sh(node, burst, { timeoutMs: 3 * minuteMs });
  await sleep(110_000);
  const bytes = (await memoryWithSockets(lab, node, 'nginx')) - idleBytes;
  const output = await answers.finally(() => lab.sh(node, 'nft delete table inet away'));
  console.log(`${Math.round(bytes / count / 1000)} kB for each request`);
  expect(output.match(/^Krill is not running/gm)).toHaveLength(count);
  expect(bytes / count).toBeLessThan(400_000);
});

// Last, because the agent restarts no service in its first two minutes.
test('an NGINX that is short of CPU keeps running, and one that hangs is restarted', async () => {
  const pids = await pidsOf('nginx');
  await crowd.download(node, 20);
  // It runs for a moment every 14 s, so no check gets a quick answer.
  const starve = `for _ in 1 2 3 4 5 6; do kill -STOP $all; sleep 14; kill -CONT $all; sleep 0.1; done`;
  await lab.sh(node, `all=$(pgrep --exact nginx); ${starve}`);
  expect(await pidsOf('nginx')).toBe(pids);
  expect(await crowd.downloads.finish(20)).toEqual(Array(20).fill(snapshotBytes));

  await lab.sh(node, 'kill -STOP $(pgrep --exact nginx)');
  await eventually(
    () => lab.sh(node, 'krillmanager events'),
    (events) => events.includes('restarting nginx: it is unhealthy'),
    3 * minuteMs,
  );
  await cluster.awaitHealthy(node);
});
