/**
 * What distance costs: a ROA, Krill's start and a backup on three nodes, by the round trip between
 * them. Then how long a mirror is behind, over 150 ms with 1 % loss. The first row is the floor.
 *
 * Usage, as root after scripts/build: node bench/distance.ts [MS …]   (default: 0 10 20)
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { addMirror } from '../packages/testkit/src/proof/add-mirror.ts';
import { Cluster } from '../packages/testkit/src/proof/cluster.ts';
import { NodeFetcher } from '../packages/testkit/src/proof/node-fetcher.ts';
import { Publisher } from '../packages/testkit/src/proof/publisher.ts';
import { smallTestbed } from '../packages/testkit/src/proof/small-testbed.ts';
import { percentile } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

const roundTrips = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [0, 10, 20];
const calls = 6;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-95',
  net: '10.95.0',
  net6: 'fd95::',
});
const { lab } = cluster;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

await cluster.prepare(hosts, smallTestbed.configuration);
await cluster.init();
await cluster.trust('h1');
const ips = hosts.map((host) => cluster.ip(host));
const ca = readFileSync(cluster.authority);
const publisher = new Publisher({ ips, ca, token: await cluster.adminToken() });
const asked = { ips, fetcher: new NodeFetcher(ips, ca), publisher, patienceMs: 120_000 };

async function timeOf(...argv: readonly string[]): Promise<string> {
  const beganMs = performance.now();
  await lab.exec('h1', ['krillmanager', ...argv], { deadlineMs: 600_000 });
  return seconds(performance.now() - beganMs);
}

/** @param then runs after each ROA. @returns the times until the last node served */
async function publishSome(then: () => Promise<unknown> = async () => null) {
  const times: number[] = [];
  for (let call = 0; call < calls; call += 1) {
    await sleep(2000);
    times.push((await timeOfRoa(asked, call % 2 === 0)).servedMs);
    await then();
  }
  return times;
}

for (const ms of roundTrips) {
  // A round trip passes the cables of two hosts.
  for (const host of hosts) await lab.delay(host, ms / 2);
  const roa = seconds(percentile(await publishSome(), 50));
  const [restart, backup] = [await timeOf('restart', 'krill'), await timeOf('backup', '--yes')];
  const note = (await cluster.status('h1')).nodes[0]?.notes.find((each) =>
    each.includes('round trip'),
  );
  console.log(
    `${ms} ms: ROA at the last node ${roa}, restart krill ${restart}, backup ${backup}, load ${loadavg()[0]?.toFixed(1)}`,
  );
  if (note !== undefined) console.log(`  status: ${note}`);
}
for (const host of hosts) await lab.delay(host, 0);

await lab.up(4);
await addMirror(cluster, 'h4', ips);
await lab.delay('h4', 150);
await lab.loss('h4', 1);
const notification = '/var/lib/krillmanager/publish/rrdp/notification.xml';
const behind: number[] = [];
await publishSome(async () => {
  const beganMs = performance.now();
  // On the hosts' disks, because a client would have the long cable, too.
  const served = await lab.sh('h1', `grep -o ' serial="[0-9]*"' ${notification} | head -1`);
  await lab.sh('h4', `until grep -qF '${served.trim()}' ${notification}; do sleep 0.05; done`);
  behind.push(performance.now() - beganMs);
});
console.log(
  `a mirror at 150 ms with 1 % loss: behind by ${seconds(percentile(behind, 50))}, at most ${seconds(Math.max(...behind))}, load ${loadavg()[0]?.toFixed(1)}`,
);
publisher.close();
asked.fetcher.close();
await lab.down();
