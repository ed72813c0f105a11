/**
 * Measures a national registry's repository: thousands of publishers with nine objects each. The floor
 * is the same Krill alone on a local disk. It fails at the first failed request.
 *
 * Usage: scripts/build && node bench/publishers.ts [--publishers 3800] [--nodes 3] [--samples 5]
 *          [--minutes 30] [--limits JSON] [STEP…]
 * The steps are at the end of this file. Without any, all run. The lab stays until "down".
 */
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { minuteMs, paths } from '../packages/core/src/index.ts';
import { Cluster } from '../packages/e2e/src/harness/cluster.ts';
import type { LabHost } from '../packages/testkit/src/lab.ts';
import { eventually } from '../packages/testkit/src/until.ts';
import { secondsOf } from './formed-cluster.ts';
import { compact, fill } from './publishers.d/fill.ts';
import { measureChanges, renewalEveryMs, spreadOf } from './publishers.d/latency.ts';
import { renewal, roas } from './publishers.d/objects.ts';
import { patient, type Repository, repositoryOf, startFloor } from './publishers.d/repository.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    publishers: { type: 'string', default: '3800' },
    nodes: { type: 'string', default: '3' },
    samples: { type: 'string', default: '5' },
    minutes: { type: 'string', default: '30' },
    limits: { type: 'string', default: '{}' },
  },
});
const [publishers, samples] = [Number(options.publishers), Number(options.samples)];
const hosts = Array.from({ length: Number(options.nodes) }, (_, at): LabHost => `h${at + 1}`);
const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-95',
  net: '10.95.0',
  net6: 'fd95::',
});
const { lab } = cluster;
const changesOfDay = Math.round(1.6 * publishers);
/** Krill leaves a second between two serials for each 2 MB of the snapshot. */
const serialEveryMs = 11 * publishers;

const using =
  (open: () => Promise<Repository>, work: (repository: Repository) => Promise<void>) =>
  async () => {
    const repository = await open();
    await work(repository).finally(repository.close);
  };
const inCluster = () => repositoryOf(cluster, hosts);

const printTime = async (what: string, work: () => Promise<unknown>): Promise<void> =>
  console.log(`  ${what}: ${(await secondsOf(work)).toFixed(1)} s`);

async function form(): Promise<void> {
  const configuration = {
    domains: { krill: 'krill.lab', rrdp: 'rrdp.lab', rsync: 'rsync.lab' },
    krill: { mode: 'repository', bgp: false },
    tls: { mode: 'private' },
    limits: JSON.parse(options.limits),
  };
  await cluster.prepare(hosts, JSON.stringify(configuration));
  await cluster.initWith(hosts.slice(1));
}

/** The restart gives Krill the interval between serials for its new size. */
async function settle(): Promise<void> {
  await compact(lab);
  await printTime('restart', () => lab.sh('h1', 'krillmanager --yes restart krill', patient));
  await cluster.awaitHealthy('h1', patient.timeoutMs);
}

/** A power cut of Krill's node, when a whole day's changes are stored. */
async function failover(repository: Repository): Promise<void> {
  const victim = cluster.hostOf((await cluster.awaitHealthy()).krill.node ?? '');
  const publisher = await repository.addPublisher(hosts.find((host) => host !== victim));
  await repository.writeHistory('renew', changesOfDay);
  // Krill would have synced each of them.
  await lab.sh(victim, `sync -f ${paths.brick}`, patient);
  await lab.kill(victim);
  await printTime('a publisher waits', () => publisher.publish(renewal()));
  await lab.boot(victim);
  // Each call makes all agents observe their nodes.
  const status = () => sleep(5000).then(() => cluster.status('h1'));
  await eventually(status, ({ ok, copiesWhole }) => ok && copiesWhole, patient.timeoutMs);
}

async function compaction(repository: Repository): Promise<void> {
  const publisher = await repository.addPublisher();
  const serial = await repository.servedSerial();
  const task = printTime('its duration', () => compact(lab)).then(() => 'done');
  const waits: number[] = [];
  while ((await Promise.race([task, sleep(4000)])) !== 'done')
    waits.push(await secondsOf(() => publisher.publish(renewal())));
  console.log(`  list and publish meanwhile: ${spreadOf(waits)}`);
  console.log(`  serials meanwhile: ${(await repository.servedSerial()) - serial}`);
}

/** One publisher after the other joins, renews, lets its manifest expire, and leaves. */
async function life(repository: Repository): Promise<void> {
  const startMs = Date.now();
  const waits: number[] = [];
  const faults = new Set<string>();
  let leave = async (): Promise<void> => undefined;
  for (let turn = 0; Date.now() - startMs < Number(options.minutes) * minuteMs; turn += 1) {
    const publisher = await repository.addPublisher(hosts[turn % hosts.length]);
    const objects = { ...roas(publishers + turn, 12), ...renewal() };
    const renew = (expiresInMs?: number) => () => publisher.publish(renewal(expiresInMs));
    const join = () => publisher.publish(objects);
    for (const exchange of [join, renew(), renew(), renew(), renew(), renew(minuteMs / 2)]) {
      const [seconds] = await Promise.all([secondsOf(exchange), sleep(renewalEveryMs)]);
      waits.push(seconds);
    }
    await leave();
    const withdrawals = Object.fromEntries(Object.keys(objects).map((path) => [path, null]));
    leave = () => publisher.publish(withdrawals);
    for (const { what } of (await cluster.status('h1')).faults ?? []) faults.add(what);
  }
  const since = `--since=${Math.ceil((Date.now() - startMs) / 1000)}s`;
  console.log(`  list and publish: ${spreadOf(waits)}`);
  console.log(`  faults: ${[...faults].join('; ') || 'none'}`);
  console.log(await lab.exec('h1', ['krillmanager', 'events', since]));
  if (faults.size > 0) process.exitCode = 1;
}

async function footprint(): Promise<void> {
  const host = cluster.hostOf((await cluster.status('h1')).krill.node ?? '');
  await printTime('krillmanager publishers', () => lab.sh(host, 'krillmanager publishers'));
  const script = `for pid in $(pgrep -f '^[^ ]*krill'); do
      echo $(grep VmHWM /proc/$pid/status) $(tr '\\0' ' ' </proc/$pid/cmdline | cut -c-70)
    done
    du -sh ${paths.brick} ${paths.state}/publish/*`;
  console.log((await lab.tryExec(host, ['sh', '-c', script], patient)).stdout);
}

const steps: Readonly<Record<string, () => Promise<void>>> = {
  floor: using(startFloor, async (repository) => {
    await fill(repository, publishers);
    await measureChanges(repository, 3 * samples, publishers);
  }),
  form,
  fill: using(inCluster, (repository) => fill(repository, publishers)),
  settle,
  changes: using(inCluster, (repository) => measureChanges(repository, samples, serialEveryMs)),
  failover: using(inCluster, failover),
  compaction: using(inCluster, compaction),
  life: using(inCluster, life),
  footprint,
  down: () => lab.down(),
};

for (const name of positionals.length > 0 ? positionals : Object.keys(steps)) {
  const step = steps[name];
  if (step === undefined) throw new Error(`${name} is none of ${Object.keys(steps).join(', ')}`);
  console.log(`${name} (load ${loadavg()[0]?.toFixed(1)})`);
  await step();
}
