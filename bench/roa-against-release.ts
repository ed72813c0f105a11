/**
 * Measures the time of a ROA in this release and in 85a6ef85, whose Krill never syncs. It forms two
 * clusters of three, and calls them in turn. So both have the same machine.
 *
 * COPIES of one ROA make the repository large, because each real ROA costs a key.
 *
 * Usage, after scripts/build: node bench/roa-against-release.ts [CALLS [COPIES]]   (default: 30 0)
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { Cluster } from '../packages/testkit/src/proof/cluster.ts';
import { earlierRelease } from '../packages/testkit/src/proof/earlier-releases.ts';
import { NodeFetcher } from '../packages/testkit/src/proof/node-fetcher.ts';
import { Publisher } from '../packages/testkit/src/proof/publisher.ts';
import { eventually } from '../packages/testkit/src/proof/until.ts';
import { percentile } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

const [calls = 30, copies = 0] = process.argv.slice(2).map(Number);
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const configuration = JSON.stringify({
  domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
  krill: { mode: 'testbed', cas: 2, roas: 5 },
  tls: { mode: 'private' },
});

const tree = '/var/lib/krillmanager/publish/rsync/current/';
/** Puts the copies into Krill's record of its repository, ten in a directory. */
const addCopies = `set -e; cd /var/lib/krillmanager
  roa=$(base64 -w0 "$(find ${tree} -name '*.roa' | head -1)")
  file=volume/krill/data/pubd_objects/0/snapshot.json
  krillmanager stop
  jq --arg roa "$roa" '.rrdp.snapshot.publishers_current_objects.copies = ([range(${copies})
    | { key: "rsync://rsync.lab/repo/copies/\\(. / 10 | floor)/\\(.).roa", value: $roa }] | from_entries)' $file >/root/large
  cat /root/large >$file
  krillmanager start
  krillc pubserver server session-reset`;
/** Krill leaves a second between two serials for each 2 MB of the snapshot. */
const pauseMs = 2000 + 1.5 * copies;

async function form(name: string, net: number, release: string | null) {
  const place = { dir: `/var/tmp/krillmanager-lab-${net}`, net: `10.${net}.0`, net6: `fd${net}::` };
  const cluster = new Cluster(place);
  cluster.release = release;
  await cluster.prepare(hosts, configuration);
  await cluster.init();
  await cluster.wellAgain();
  await cluster.trust('h1');
  if (copies > 0) {
    // 85a6ef85 ends its init before rsync has the ROAs.
    await eventually(() => cluster.lab.sh('h1', `find ${tree} -name '*.roa'`), Boolean, 120_000);
    await cluster.lab.sh('h1', addCopies, { deadlineMs: 600_000 });
    const count = () => cluster.lab.sh('h3', `find ${tree} -type f | wc -l`);
    await eventually(count, (files) => Number(files) > copies, 600_000);
  }
  const [ips, ca] = [hosts.map((host) => cluster.ip(host)), readFileSync(cluster.authority)];
  const publisher = new Publisher({ ips, ca, token: await cluster.adminToken() });
  const asked = { ips, fetcher: new NodeFetcher(ips, ca), publisher, patienceMs: 60_000 };
  return { name, cluster, asked, times: [] as Awaited<ReturnType<typeof timeOfRoa>>[] };
}

const both = await Promise.all([
  form('85a6ef85', 92, await earlierRelease('85a6ef85')),
  form('this release', 93, null),
]);
for (let call = 0; call < calls; call += 1) {
  for (const { asked, times } of both) {
    await sleep(pauseMs / 2);
    times.push(await timeOfRoa(asked, call % 2 === 0));
  }
}
console.log(`10 ROAs and ${copies} copies, ${calls} calls, load ${loadavg()[0]?.toFixed(1)}`);
for (const { name, cluster, asked, times } of both) {
  const median = (of: 'answeredMs' | 'servedMs'): string =>
    percentile(
      times.map((each) => each[of]),
      50,
    ).toFixed(0);
  console.log(
    `${name}: Krill answers after ${median('answeredMs')} ms, the last node serves after ${median('servedMs')} ms`,
  );
  asked.publisher.close();
  asked.fetcher.close();
  await cluster.lab.down();
}
