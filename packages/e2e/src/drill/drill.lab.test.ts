import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { counts, isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { probeLiveness } from '../harness/liveness.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { testSplitBrain } from '../nodes/split-brain-tests.ts';
import { Drill } from './drill.ts';
import { allFaults } from './faults/deal-faults.ts';
import { History } from './history.ts';
import { describeDrill, runDrill } from './run-drill.ts';

const place = { dir: '/var/tmp/krillmanager-lab-faults', net: '10.70.0', net6: 'fd70::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const log = (line: string): void => void process.stdout.write(`${line}\n`);

jest.setTimeout(15 * minuteMs);

beforeAll(() => cluster.form(hosts, smallTestbed.configuration), 40 * minuteMs);

afterAll(() => lab.down(), minuteMs);

test(
  'a short drill breaks no rule',
  async () => {
    // scripts/test takes it from the commit.
    const seed = Number(process.env['KRILLMANAGER_SEED'] ?? 10);
    const drill = await Drill.open(cluster, hosts, seed, new History('test'));
    // Each of the others takes longer than the short drill.
    const among = allFaults.filter(({ isAlone }) => isFull || !isAlone);
    const plan = { seed, minutes: counts.drillMinutes, minChanges: 11, among, log };
    const result = await runDrill(drill, plan).finally(() => drill.close());
    log(describeDrill(result));
    expect(result.violations).toEqual([]);
    expect(result.writes.accepted).toBeGreaterThan(10);
  },
  (counts.drillMinutes + 25) * minuteMs,
);

// The drill does not make these faults, or does not look at these promises.

test('while the volume hangs, the agent answers, is ready, and its heartbeats go on', async () => {
  const status = await cluster.awaitHealthy();
  const host = hosts.find((each) => cluster.ip(each) !== status.krill.node) ?? 'h1';
  const client = '$(pgrep --full "[p]rocess-name fuse")';
  const stop = () => lab.tryExec(host, ['sh', '-c', `kill -STOP ${client}`]);
  await stop();
  // The agent mounts the volume again, so each new client is stopped too.
  const again = setInterval(stop, 5000);
  const hung = await probeLiveness(cluster.ip(host), counts.hangMs, status.cluster.id);
  clearInterval(again);
  await pause(500);
  await lab.sh(host, `kill -CONT ${client} || true`);
  expect(hung).toMatchObject({ failures: [], notReady: 0, majorityLost: 0 });
  expect(hung.medianMs).toBeLessThan(100);
  // This limit detects a blocked event loop, but tolerates the noise of a busy machine.
  expect(hung.maxMs).toBeLessThan(1500);
  await cluster.awaitHealthy('h1', 4 * minuteMs);
});

test('drain moves Krill away, and undrain takes the server back', async () => {
  const krill = cluster.hostOf((await cluster.awaitHealthy()).krill.node ?? '');
  await lab.exec(krill, ['krillmanager', 'drain'], { timeoutMs: 5 * minuteMs });
  expect((await cluster.status(krill)).krill.node).not.toBe(cluster.ip(krill));
  await lab.exec(krill, ['krillmanager', 'undrain'], { timeoutMs: 5 * minuteMs });
});

testSplitBrain(cluster);

const payloads = () => cluster.vrpsOn('h1');

test('a restore shares only sound files with the former data, and these can be repaired', async () => {
  const krill = `${paths.brick}/krill`;
  const file = (number: number) => `cas/benchmark-1/command-${number}.json`;
  const corrupt = (number: number) =>
    lab.sh('h2', `dd if=/dev/zero of=${krill}/data/${file(number)} bs=64 count=1 conv=notrunc`);
  const isWhole = async () => (await cluster.awaitHealthy()).copiesWhole;
  await eventually(isWhole, Boolean, 2 * minuteMs);
  const saved = await payloads();
  await lab.sh('h1', 'krillmanager backup /root/shared.tgz');
  await corrupt(1);
  await lab.sh('h1', 'krillmanager restore --yes /root/shared.tgz', { timeoutMs: 8 * minuteMs });
  expect(await payloads()).toEqual(saved);
  const hashes = (host: LabHost) =>
    lab.sh(host, `cd ${krill}; sha256sum data/${file(1)} data*/${file(2)}`);
  const right = await hashes('h1');
  expect(await hashes('h2')).toBe(right);
  const links = await lab.sh('h1', `stat -c %h ${paths.volume}/krill/data/${file(2)}`);
  expect(Number(links)).toBeGreaterThan(1);
  await corrupt(2);
  await eventually(() => lab.sh('h1', 'krillmanager compare-copies'), Boolean, 2 * minuteMs);
  await eventually(
    () => hashes('h2'),
    (found) => found === right,
    2 * minuteMs,
  );
});

testIfFull('data that an earlier release has damaged is named, and its remedy lasts', async () => {
  const saved = await payloads();
  await lab.exec('h1', ['krillmanager', 'backup']);
  const file = await lab.sh(
    'h1',
    `krillc roas update --ca benchmark-0 --add '10.0.0.0/24 => 64999' >&2
     cd /var/lib/krillmanager/volume/krill/data; file=$(ls -v cas/benchmark-0/command-* | tail -1)
     truncate -s 0 $file; sync $file; printf %s $file`,
  );
  // The backup has to outlast this, too.
  await lab.kill(...hosts);
  await lab.up(hosts.length);
  const remedy = /is damaged: (\S+) is empty.* on (\S+), run "(krillmanager restore \/\S+)"/;
  const named = await eventually(
    async () => remedy.exec((await cluster.status('h1')).problems.join()),
    Boolean,
    5 * minuteMs,
  );
  const [, empty, ip = '', command = ''] = named ?? [];
  expect(empty).toBe(file);
  await lab.sh(cluster.hostOf(ip), `${command} --yes`, { timeoutMs: 5 * minuteMs });
  expect(await payloads()).toEqual(saved);
});

test('two servers are lost for good: recover goes on with every ROA', async () => {
  const whole = async () => (await cluster.status('h1')).copiesWhole;
  await eventually(whole, Boolean, 2 * minuteMs);
  const before = await payloads();
  await cluster.krillc(
    'h1',
    'roas',
    'update',
    '--ca',
    'benchmark-0',
    '--add',
    '10.0.0.0/24 => 64998',
  );
  // The restored data has to outlast the power cut of h1.
  await lab.kill(...hosts);
  await lab.boot('h1');
  await lab.exec('h1', ['krillmanager', 'recover', '--yes'], { timeoutMs: 8 * minuteMs });
  expect((await cluster.awaitHealthy()).nodes).toMatchObject([{ ip: cluster.ip('h1') }]);
  const wanted = [...before, '10.0.0.0/24 => AS64998'].toSorted().join();
  await eventually(payloads, (found) => found.join() === wanted, minuteMs);
});
