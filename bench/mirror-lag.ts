/**
 * How long a mirror is behind its origin with a small serial: beside it, and over 150 ms with 1 % loss.
 *
 * Usage, as root after scripts/build: node bench/mirror-lag.ts [SERIALS]   (default: 20)
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Publisher } from '../packages/e2e/src/clients/publisher.ts';
import { addMirror } from '../packages/e2e/src/harness/add-mirror.ts';
import { Cluster } from '../packages/e2e/src/harness/cluster.ts';
import { smallTestbed } from '../packages/e2e/src/harness/small-testbed.ts';
import { percentile } from './formed-cluster.ts';

const serials = Number(process.argv[2] ?? 20);
const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-97',
  net: '10.97.0',
  net6: 'fd97::',
});
const { lab } = cluster;
const ips = [cluster.ip('h1')];

await cluster.prepare(['h1'], smallTestbed.configuration);
await cluster.initWith([]);
await cluster.trust('h1');
await lab.up(2);
await addMirror(cluster, 'h2', ips);
const ca = readFileSync(cluster.authority);
const publisher = new Publisher({ ips, ca, token: await cluster.adminToken() });

/** Prints when the next serial is on the host's disk, because a client would have the long cable, too. */
const nextSerial = `serial() { grep -o ' serial="[0-9]*"' /var/lib/krillmanager/publish/rrdp/notification.xml | head -1; }
  before=$(serial); while [ "$(serial)" = "$before" ]; do sleep 0.02; done; date +%s.%N`;

for (const [ms, loss] of [
  [0, 0],
  [150, 1],
] as const) {
  await lab.delay('h2', ms);
  await lab.loss('h2', loss);
  const lags: number[] = [];
  while (lags.length < serials) {
    const times = Promise.all([lab.sh('h1', nextSerial), lab.sh('h2', nextSerial)]);
    // At any moment between two of the mirror's questions.
    await sleep(1000 + 2000 * Math.random());
    await publisher.publish(publisher.published % 2 === 0);
    const [origin, mirror] = await times;
    lags.push(Number(mirror) - Number(origin));
  }
  const [median, most] = [50, 100].map((share) => percentile(lags, share).toFixed(1));
  console.log(
    `${ms} ms, ${loss} % loss: behind by ${median} s, at most ${most} s, load ${loadavg()[0]?.toFixed(1)}`,
  );
}
publisher.close();
await lab.down();
