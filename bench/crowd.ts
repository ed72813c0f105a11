/**
 * Measures a node under a crowd of slow validators: NGINX's memory for each download, with its sockets,
 * and the time for the notification over a new connection. The floor is the same request without a crowd.
 *
 * Needs a cluster in the lab (scripts/quickstart).
 *
 * Usage: node bench/crowd.ts [DOWNLOADS]   (default: 1000; LAB_DIR, LAB_NET, LAB_NET6 as usual)
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Crowd } from '../packages/e2e/src/crowd/crowd.ts';
import { Cluster } from '../packages/e2e/src/harness/cluster.ts';
import {
  idleNginxMemory,
  memoryWithSockets,
} from '../packages/e2e/src/harness/container-memory.ts';
import { fetched } from '../packages/e2e/src/web/fetched.ts';
import { labPlaceFromEnvironment } from '../packages/testkit/src/lab.ts';
import { percentile, secondsOf } from './formed-cluster.ts';

const downloads = Number(process.argv[2] ?? 1000);
const requests = 100;
const host = 'h1';
const cluster = new Cluster(labPlaceFromEnvironment(process.env));
const crowd = new Crowd(cluster);

async function timeNotification(): Promise<string> {
  const server = { ip: cluster.ip(host), authority: cluster.authority };
  const fetchOnce = async (): Promise<void> => {
    const { status } = await fetched('https://rrdp.lab/rrdp/notification.xml', server);
    if (status !== 200) throw new Error(`status ${status} for the notification`);
  };
  const times: number[] = [];
  for (let count = 0; count < requests; count += 1) {
    times.push(await secondsOf(fetchOnce));
    await sleep(100);
  }
  const milliseconds = (p: number): number => Math.round(1000 * percentile(times, p));
  return `notification p50 ${milliseconds(50)} ms, slowest ${milliseconds(100)} ms`;
}

await crowd.addAddresses();
await crowd.putSnapshot(host);
console.log(`load ${loadavg()[0]?.toFixed(1)}; no crowd: ${await timeNotification()}`);
for (const isHttp2 of [false, true]) {
  const idleBytes = await idleNginxMemory(cluster.lab, host);
  const statuses = await crowd.download(host, downloads, { isHttp2 });
  const admitted = statuses.filter((status) => status === 200).length;
  const times = await timeNotification();
  const bytes = (await memoryWithSockets(cluster.lab, host, 'nginx')) - idleBytes;
  crowd.downloads.stop();
  const size = `${Math.round(bytes / admitted / 1000)} kB each`;
  console.log(
    `HTTP/${isHttp2 ? 2 : 1.1}, ${admitted} of ${downloads} downloads: ${size}, ${times}`,
  );
}
