import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { counts, isFull } from '../counts.ts';
import type { LabHost } from '../lab.ts';
import { sessionAt } from './added-roas.ts';
import { Cluster } from './cluster.ts';
import { RoaLedger } from './roa-ledger.ts';
import { smallTestbed } from './small-testbed.ts';
import { eventually } from './until.ts';

const place = { dir: '/var/tmp/krillmanager-lab-power', net: '10.88.0', net6: 'fd88::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
let ledger: RoaLedger;

jest.setTimeout(15 * minuteMs);

beforeAll(async () => {
  await cluster.prepare(hosts, smallTestbed.configuration);
  await cluster.init();
  await cluster.trust('h1');
  ledger = new RoaLedger(cluster, await cluster.adminToken());
}, 30 * minuteMs);

afterAll(() => lab.down());

/** The cluster becomes well by itself, and has lost nothing. */
async function expectRecovery(): Promise<void> {
  await cluster.wellAgain('h1', 5 * minuteMs);
  await ledger.verify(hosts, 2 * minuteMs);
}

async function blackout(): Promise<void> {
  await lab.kill(...hosts);
  await lab.up(hosts.length);
  await expectRecovery();
}

const change = () => eventually(() => ledger.change('h1'), Boolean, minuteMs);

/** 0 s at first, and then times that are spread over 30 s. */
const delays = Array.from({ length: counts.blackouts }, (_, at) => (at * 11) % 31);

test.each(delays)('all nodes lose their power %i s after a change', async (seconds) => {
  const session = await sessionAt(cluster, 'h1');
  await change();
  await sleep(seconds * 1000);
  await blackout();
  expect(await sessionAt(cluster, 'h1')).toBe(session);
});

test.each(delays)('all nodes lose their power while Krill works (%i)', async (tenths) => {
  const stop = ledger.keepChanging('h1');
  await sleep(3000 + tenths * 100);
  await lab.kill(...hosts);
  const stopped = stop();
  await lab.up(hosts.length);
  await stopped;
  await expectRecovery();
});

/** Takes all room, and also what becomes free later. */
const fill = `systemd-run --quiet --unit=fill sh -c 'while :; do
  for size in 1G 16M 256K 4K; do
    while fallocate -o $(stat -c %s /srv/filler || echo 0) -l $size /srv/filler; do :; done
  done 2>/dev/null; sleep 0.2; done'`;

test('all disks fill up while Krill works, and with room all goes on by itself', async () => {
  const stop = ledger.keepChanging('h1');
  await Promise.all(hosts.map((host) => lab.sh(host, fill)));
  const problems = async () => (await cluster.status('h1')).nodes.flatMap((node) => node.problems);
  await eventually(problems, (found) => found.join().includes('the volume is full'), minuteMs);
  // The agent restarts a service that is unhealthy for two minutes.
  if (isFull) await sleep(5 * minuteMs);
  await Promise.all(hosts.map((host) => lab.sh(host, 'systemctl stop fill; rm /srv/filler')));
  await stop();
  await expectRecovery();
  await change();
  await ledger.verify(hosts, minuteMs);
});

test('data that an earlier release has damaged is named, and its cure lasts', async () => {
  await lab.exec('h1', ['krillmanager', 'backup']);
  await change();
  const file = await lab.sh(
    'h1',
    `cd /var/lib/krillmanager/volume/krill/data; file=$(ls -v cas/benchmark-0/command-* | tail -1)
     truncate -s 0 $file; sync $file; printf %s $file`,
  );
  // This is also the first power cut after the backup.
  await lab.kill(...hosts);
  await lab.up(hosts.length);
  const cure = /is damaged: (\S+) is empty.* on (\S+), run "(krillmanager restore \/\S+)"/;
  const named = await eventually(
    async () => cure.exec((await cluster.status('h1')).problems.join()),
    Boolean,
    5 * minuteMs,
  );
  const [, empty, ip = '', command = ''] = named ?? [];
  expect(empty).toBe(file);
  await lab.sh(cluster.hostOf(ip), `${command} --yes`, { deadlineMs: 5 * minuteMs });
  ledger.forget();
  await ledger.verify(hosts, 0);
  await blackout();
});

async function replaceAndCut(): Promise<void> {
  await lab.kill('h3');
  await lab.wipe('h3');
  await lab.boot('h3');
  await change();
  await cluster.prepareSlave('h3');
  await cluster.init('--yes');
  const storage = async () => (await cluster.status('h1')).nodes.map((node) => node.storage);
  await eventually(storage, (all) => all.every((each) => each === 'ok'), 5 * minuteMs);
  await change();
  await lab.kill(...hosts);
  // Without h2, every read and write needs the new copy.
  await Promise.all([lab.boot('h1'), lab.boot('h3')]);
  await ledger.verify(['h1', 'h3'], 5 * minuteMs);
  const data = 'cd /srv/krillmanager/brick/krill/data; cat cas/*/command-* keys/* | sha256sum';
  expect(await lab.sh('h3', data)).toBe(await lab.sh('h1', data));
  await lab.boot('h2');
  await expectRecovery();
}

if (isFull) test('a server that replaces a dead one has all changes after a cut', replaceAndCut);
