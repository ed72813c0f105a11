/**
 * What size and distance cost on three nodes: a ROA's way to the last node, Krill's start, a backup, and
 * the copy of a restore. The columns are this release, 85a6ef85, and a plain Krill on a local disk.
 *
 * Usage, as root after scripts/build: node bench/distance.ts [CASxROAS:MS …]   (default: 10x27:20 1000x7:0)
 */
import { readFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { minuteMs, paths } from '../packages/core/src/index.ts';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { Cluster } from '../packages/testkit/src/proof/cluster.ts';
import { earlierRelease } from '../packages/testkit/src/proof/earlier-releases.ts';
import { NodeFetcher } from '../packages/testkit/src/proof/node-fetcher.ts';
import { Publisher } from '../packages/testkit/src/proof/publisher.ts';
import { eventually } from '../packages/testkit/src/proof/until.ts';
import { objectsOf, putRegistry } from '../packages/testkit/src/registry/put-registry.ts';
import { krillsStart, percentile } from './formed-cluster.ts';
import { timeOfRoa } from './time-of-roa.ts';

interface Case {
  readonly cas: number;
  readonly roas: number;
  readonly roundTripMs: number;
}

const rows = ['ROA → last node', "Krill's start", 'backup', 'copy of a restore'];
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const patient = { deadlineMs: 30 * minuteMs };
/** Krill makes a test bed of this size within a minute. A larger one is put in its place. */
const mostMade = 500;
const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-95',
  net: '10.95.0',
  net6: 'fd95::',
});
const { lab } = cluster;

function parseCase(text: string): Case {
  const [cas, roas, roundTripMs = Number.NaN] = text.split(/[x:]/).map(Number);
  if (cas && roas && roundTripMs >= 0) return { cas, roas, roundTripMs };
  throw new Error(`${text}: wanted CASxROAS:MS, such as 10x27:20`);
}

/** Krill leaves a second between two serials for each 2 MB of the snapshot. */
const pauseMs = (size: Case): number => 3000 + 1.5 * objectsOf(size);

async function form(release: string | null, size: Case): Promise<void> {
  const isLarge = objectsOf(size) > mostMade;
  const { cas, roas } = isLarge ? { cas: 1, roas: 1 } : size;
  const configuration = {
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { mode: 'testbed', cas, roas },
    tls: { mode: 'private' },
  };
  cluster.release = release;
  await cluster.prepare(hosts, JSON.stringify(configuration));
  await cluster.init();
  if (isLarge) await putRegistry(lab, size);
  await cluster.trust('h1');
  // A round trip passes the cables of two hosts.
  for (const host of hosts) await lab.delay(host, size.roundTripMs / 2);
}

async function medianOfRoas(size: Case): Promise<number> {
  const [ips, ca] = [hosts.map((host) => cluster.ip(host)), readFileSync(cluster.authority)];
  const publisher = new Publisher({ ips, ca, token: await cluster.adminToken() });
  const asked = { ips, fetcher: new NodeFetcher(ips, ca), publisher, patienceMs: 5 * minuteMs };
  const times: number[] = [];
  for (const isThere of [true, false, true]) {
    await Promise.all([sleep(pauseMs(size)), script('await-rest', size)]);
    times.push((await timeOfRoa(asked, isThere)).servedMs / 1000);
  }
  publisher.close();
  asked.fetcher.close();
  return percentile(times, 50);
}

async function timeOfBackup(): Promise<number> {
  let beganMs = 0;
  const backUp = () => {
    beganMs = performance.now();
    return lab.exec('h1', ['krillmanager', 'backup', '/root/backup.tar.gz'], patient);
  };
  // The cluster's first daily backup may be under way.
  await eventually(backUp, Boolean, patient.deadlineMs);
  return (performance.now() - beganMs) / 1000;
}

/** @returns the numbers that a script of distance.d prints on h1 */
async function script(name: string, size: Case, before: readonly string[] = []) {
  const text = readFileSync(new URL(`distance.d/${name}.sh`, import.meta.url), 'utf8');
  const variables = ['env', `BRICK=${paths.brick}`, `PAUSE=${pauseMs(size) / 4000}`];
  const said = await lab.exec('h1', [...variables, ...before, 'bash', '-euc', text], patient);
  return said.trim().split(' ').map(Number);
}

async function measure(release: string | null, size: Case): Promise<readonly number[]> {
  await form(release, size);
  const roa = await medianOfRoas(size);
  const backup = await timeOfBackup();
  const all = [roa, await krillsStart(lab), backup, ...(await script('restore-copy', size))];
  console.error(
    `${release === null ? 'this release' : '85a6ef85'} is measured: ${all.map((each) => each.toFixed(1)).join(' ')}`,
  );
  return all;
}

const given = process.argv.slice(2);
for (const size of (given.length > 0 ? given : ['10x27:20', '1000x7:0']).map(parseCase)) {
  const now = await measure(null, size);
  const earlier = await measure(await earlierRelease('85a6ef85'), size);
  // The Krill of 85a6ef85 has no patches.
  const plain = await script('plain-krill', size, ['unshare', '--net']);
  console.log(
    `${objectsOf(size)} objects, ${size.roundTripMs} ms, load ${loadavg()[1]?.toFixed(1)}: this release | 85a6ef85 | plain Krill`,
  );
  rows.forEach((row, at) => {
    console.log(
      `  ${row}: ${[now, earlier, plain].map((each) => `${each[at]?.toFixed(1)} s`).join(' | ')}`,
    );
  });
}
await lab.down();
