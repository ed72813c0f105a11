import { readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { seeded } from '@krillmanager/testkit/random';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { eventually } from '@krillmanager/testkit/until';
import { faultsNamed } from '../drill/faults/deal-faults.ts';
import type { DrillFault } from '../drill/faults/faults.ts';
import { History } from '../drill/history.ts';
import { Cluster } from '../harness/cluster.ts';
import { scaleKrill } from '../harness/outages.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { dashboard, exceptOldImages, Prometheus, type Target } from './prometheus.ts';

const place = { dir: '/var/tmp/krillmanager-lab-monitoring', net: '10.85.0', net6: 'fd85::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const prometheus = new Prometheus(19_090);
const minute = 60_000;
const hour = 60 * minute;

jest.setTimeout(30 * minute);

beforeAll(async () => {
  const access = `access: { monitoring: [${cluster.outside}] }\n`;
  await cluster.form(hosts, smallTestbed.configuration + access);
  prometheus.start(
    hosts.map((host) => cluster.ip(host)),
    isFull ? 1 : 5,
  );
});
afterAll(async () => {
  await prometheus.stop();
  await lab.down();
});

/** A relying party that asks every node for the notification and for the rsync tree. */
async function askAll(): Promise<void> {
  const curl = 'curl -sk -o /dev/null --resolve rrdp.lab:443';
  for (const host of hosts) {
    const ip = cluster.ip(host);
    await lab.sh('h1', `${curl}:${ip} https://rrdp.lab/rrdp/notification.xml`);
    await lab.sh('h1', `rsync -r rsync://${ip}/repo/ /tmp/repo`);
  }
}

test('Prometheus finds all nodes and Krill', async () => {
  const isUp = (found: readonly Target[]) =>
    found.length === 4 && found.every(({ health }) => health === 'up');
  const targets = await eventually(() => prometheus.targets(), isUp, minute);
  expect(targets.map(({ labels }) => labels['job']).toSorted()).toEqual([
    'krill',
    ...hosts.map(() => 'krillmanager'),
  ]);
});

test('each node tells the date of its images', async () => {
  expect(await prometheus.query('krillmanager_images_timestamp_seconds > 0')).toHaveLength(3);
});

async function emptyPanels(): Promise<readonly string[]> {
  const { panels } = JSON.parse(readFileSync(dashboard, 'utf8')) as {
    panels: readonly { title: string; targets?: readonly { expr: string }[] }[];
  };
  const empty: string[] = [];
  for (const { title, targets = [] } of panels) {
    for (const { expr } of targets) {
      const found = await prometheus.query(expr.replaceAll('$cluster', '.*'));
      if (found.length === 0) empty.push(`${title}: ${expr}`);
    }
  }
  return empty;
}

const isEmpty = (found: readonly unknown[]): boolean => found.length === 0;

test('every panel of the dashboard has data', async () => {
  await askAll();
  await eventually(emptyPanels, isEmpty, 2 * minute);
});

test('a healthy cluster has no alert, not even a pending one', async () => {
  // The first backup comes after an hour, and its alert waits for two.
  const alerts = `ALERTS{${exceptOldImages}} unless ALERTS{alertname="KrillManagerBackupOld",alertstate="pending"}`;
  await eventually(() => prometheus.query(alerts), isEmpty, 2 * minute);
  expect(await prometheus.fired(hour / 1000)).toEqual([]);
});

const secondsSince = (beganMs: number): number => Math.ceil((Date.now() - beganMs) / 1000);

async function alertsEnd(): Promise<void> {
  await cluster.awaitHealthy('h1', 4 * minute);
  await eventually(() => prometheus.fired(15), isEmpty, 3 * minute);
}

/** Strikes the host that runs Krill. @returns what ends the fault */
async function strike(fault: DrillFault) {
  const krill = cluster.hostOf((await cluster.awaitHealthy('h1', 4 * minute)).krill.node ?? '');
  const repair = await fault.strike({
    cluster,
    krill,
    hosts: [krill, ...hosts.filter((host) => host !== krill)],
    layout: { hasArbiter: false, managers: hosts },
    random: seeded(fault.name),
    history: new History('monitoring'),
    frozen: () => undefined,
    change: async () => undefined,
    command: async () => false,
  });
  return async () => repair?.();
}

const lasting = faultsNamed('power-one', 'cable');

testIfFull.each(lasting)('$name: an alert comes if that lasts, and ends with it', async (fault) => {
  const repair = await strike(fault);
  const firing = await eventually(
    () => prometheus.fired(15),
    (found) => found.length > 0,
    4 * minute,
  ).finally(repair);
  expect(firing).toEqual(['KrillManagerNodeDown']);
  await alertsEnd();
});

const shortFaults = faultsNamed(
  'kill-volume-client',
  'kill-agent',
  'kill-brick',
  'kill-glusterd',
  'kill-dockerd',
  'freeze-volume-client',
  'freeze-host',
).slice(0, isFull ? undefined : 1);

test.each(shortFaults)('$name: the cluster repairs it, and no alert is critical', async (fault) => {
  const began = Date.now();
  const repair = await strike(fault);
  // Prometheus looks every 10 s.
  await pause(20_000);
  await repair();
  await alertsEnd();
  expect(await prometheus.fired(secondsSince(began), 'critical')).toEqual([]);
});

test('three faults at once raise their alerts, and none stays after their end', async () => {
  // The Swarm may still time out just after the previous test has thawed a manager.
  const scale = (count: number) => eventually(() => scaleKrill(cluster, count), Boolean, minute);
  // The agent restarts it, so it has to be stopped again.
  const stopped = new AbortController();
  const holdKrillsync = async (): Promise<void> => {
    while (!stopped.signal.aborted) {
      await lab.tryExec('h2', ['docker', 'pause', 'krillmanager-krillsync']);
      await pause(1000);
    }
  };
  const began = Date.now();
  // In this order, because the Swarm takes no command while it replaces a lost leader.
  await scale(0);
  await lab.kill('h3');
  const held = holdKrillsync();
  const expected = ['CopyAway', 'KrillAway', 'NodeDown', 'NothingNew'];
  const names = expected.map((name) => `KrillManager${name}`);
  const fired = () => prometheus.fired(secondsSince(began));
  const hasAll = (found: readonly string[]) => names.every((name) => found.includes(name));
  const firing = await eventually(fired, hasAll, (isFull ? 12 : 6) * minute).finally(() =>
    stopped.abort(),
  );
  expect(firing).toEqual(names);
  await held;
  await lab.sh('h2', 'docker unpause krillmanager-krillsync || true');
  await scale(1);
  await lab.boot('h3');
  await alertsEnd();
});

testIfFull(
  'a quiet hour raises no alert',
  async () => {
    await pause(hour);
    expect(await prometheus.fired(hour / 1000)).toEqual([]);
  },
  hour + minute,
);
