import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import {
  healOptions,
  hostName,
  minuteMs,
  parseIp,
  tlsOptions,
  usualSettings,
} from '@krillmanager/core';
import { volumeFor } from '@krillmanager/plan';
import { isFull } from '@krillmanager/testkit/counts';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { everyValidation } from '../clients/every-validation.ts';
import { krillsCodes } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { withJoinSecret } from '../harness/join-secret.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-sequence', net: '10.65.0', net6: 'fd65::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const roas = smallTestbed.cas * smallTestbed.roas;
/** The suite `nodes` also goes to five nodes, and back to four. */
const newcomers: readonly LabHost[] = isFull ? ['h4', 'h5'] : ['h4'];

jest.setTimeout(20 * minuteMs);

beforeAll(() => cluster.prepare(['h1', 'h2', 'h3'], smallTestbed.configuration));
afterAll(() => lab.down());

/** Changes the cluster to this list from a host that stays, and checks the result. */
async function become(master: LabHost, others: readonly LabHost[]): Promise<void> {
  const argv = cluster.initArgv(others, ['--yes']);
  await lab.exec(master, argv, { timeoutMs: 15 * minuteMs });
  const hosts = [master, ...others].toSorted();
  await allIsWell(hosts);
  await bricksAreRight(master, hosts);
  for (const host of hosts) await cluster.rsyncFollows(host);
  const validations = everyValidation(hosts).filter(
    ({ host, name }) => isFull || name === 'rpki-client' || host === hosts.at(-1),
  );
  for (const { host, name, transport } of validations) {
    const { vrps, log } = await cluster.validate(host, name, transport);
    expect({ host, name, transport, count: vrps.length, log }).toMatchObject({ count: roas });
  }
}

async function allIsWell(hosts: readonly LabHost[]): Promise<void> {
  const status = await cluster.awaitHealthy(hosts[0], 5 * minuteMs);
  expect(status.nodes.map(({ ip }) => cluster.hostOf(ip)).toSorted()).toEqual(hosts);
}

/** There must be a copy on each of up to three present hosts, and nothing left to heal. */
async function bricksAreRight(master: LabHost, hosts: readonly LabHost[]): Promise<void> {
  const info = await lab.sh(master, 'gluster volume info krillmanager');
  const bricks = [...info.matchAll(/^Brick\d+: km-10-65-0-(\d+):/gm)].map(([, at]) => `h${at}`);
  expect(bricks).toHaveLength(Math.min(3, hosts.length));
  expect(hosts).toEqual(expect.arrayContaining(bricks));
  if (hosts.length === 1) return;
  // Repeated, because Krill may be writing at this moment.
  const heal = () => lab.sh(master, 'gluster volume heal krillmanager info summary');
  const none = (output: string) => output.match(/^Total Number of entries: 0$/gm)?.length === 3;
  await eventually(heal, none, minuteMs);
}

/**
 * The removed host must have no token, mount, container or membership, and the volume must refuse
 * it. Only the ids of its former bricks stay, so that it recognises those disks after a rejoin.
 */
async function isRid(host: LabHost, master: LabHost): Promise<void> {
  const left = `docker ps -aq; docker info -f '{{.Swarm.LocalNodeState}}'
    grep -c krillmanager/volume /proc/mounts || true
    find /var/lib/krillmanager/local /var/lib/krillmanager/volume /srv/krillmanager -type f ! -name brick-ids.json | head`;
  const isEmpty = (text: string): boolean => text.trim().split('\n').join() === 'inactive,0';
  await eventually(() => lab.sh(host, left), isEmpty, 3 * minuteMs);
  const ip = cluster.ip(host);
  const [allowed, nodes] = [
    await lab.sh(master, 'gluster volume get krillmanager auth.allow'),
    await lab.sh(
      master,
      'gluster peer status; docker node ls; ls /var/lib/krillmanager/volume/join',
    ),
  ];
  expect(allowed).not.toContain(ip);
  expect(nodes).not.toMatch(new RegExp(`${ip}\\b|km-${ip.replaceAll('.', '-')}\\b|\\b${host}\\b`));
}

describe('nodes come and go', () => {
  /** It has left, and comes back in place of a lost host. */
  let removed: LabHost;

  test('one server', async () => {
    await lab.exec('h1', ['krillmanager', 'init'], { timeoutMs: 10 * minuteMs });
    await cluster.trust('h1');
    const published = () => cluster.vrpsOn('h1');
    await eventually(published, (vrps) => vrps.length === roas, 3 * minuteMs);
    await become('h1', []);
  });

  test('three', async () => {
    // Krill goes on while the new copies heal.
    expect(await krillsCodes(lab, 'h1', become('h1', ['h2', 'h3']))).toEqual(['200']);
  });

  test('the grown volume has all options of a new one', async () => {
    const nodes = (['h1', 'h2', 'h3'] as const).map((host) => parseIp(cluster.ip(host)));
    const options = {
      ...volumeFor(nodes, usualSettings.storage).options,
      ...tlsOptions,
      ...healOptions,
    };
    const bricks = nodes.map((ip) => `${hostName(ip)}:/srv/new-brick`).join(' ');
    // The agents' questions may hold glusterd's lock for a moment.
    const gluster = (words: string) =>
      eventually(() => lab.sh('h1', `gluster --mode=script volume ${words}`), Boolean, minuteMs);
    const optionsOf = async (name: string) =>
      (await gluster(`get ${name} all`)).replaceAll(/ enable\b/g, ' on').split(/ *\n/);
    await gluster(`create new replica 3 ${bricks} force`);
    await gluster(`set new ${Object.entries(options).flat().join(' ')}`);
    const newOptions = await optionsOf('new');
    await gluster('delete new');
    expect(newOptions).toContainEqual(expect.stringMatching(/granular-entry-heal +on$/));
    expect(await optionsOf('krillmanager')).toEqual(newOptions);
  });

  test(`with ${newcomers.join(' and ')}`, async () => {
    const hosts: readonly LabHost[] = ['h1', 'h2', 'h3', ...newcomers];
    await lab.up(hosts.length);
    const peers = hosts.map((host) => cluster.ip(host)).join();
    await Promise.all(newcomers.map((host) => cluster.prepareSlave(host)));
    for (const host of hosts) await lab.sh(host, `open-cluster-ports --peers=${peers}`);
    await become('h1', hosts.slice(1));
  });

  if (isFull) {
    test('h2 goes', async () => {
      await become('h1', ['h3', 'h4', 'h5']);
      await isRid('h2', 'h1');
    });
  }

  test('the slave on which Krill runs goes; Krill has been moved first', async () => {
    await cluster.moveKrillOff('h1');
    const { nodes, krill } = await cluster.awaitHealthy();
    removed = cluster.hostOf(krill.node ?? '');
    expect(removed).not.toBe('h1');
    const staying = nodes
      .map(({ ip }) => cluster.hostOf(ip))
      .filter((host) => host !== 'h1' && host !== removed);
    await become('h1', staying);
    await isRid(removed, 'h1');
  });

  test('a host that was removed while it had no power leaves by itself when it boots', async () => {
    const { nodes, krill } = await cluster.status('h1');
    const slaves = nodes.filter(({ role }) => role === 'slave').map(({ ip }) => ip);
    const lost = cluster.hostOf(slaves.find((ip) => ip !== krill.node) ?? '');
    await lab.exec(removed, ['krillmanager', '--slave=1', withJoinSecret, 'init']);
    await lab.kill(lost);
    const staying = slaves.map((ip) => cluster.hostOf(ip)).filter((host) => host !== lost);
    await lab.exec('h1', cluster.initArgv([...staying, removed], ['--yes']), {
      timeoutMs: 15 * minuteMs,
    });
    await lab.boot(lost);
    const serves = `docker ps -q --filter name=krillmanager | wc -l; docker info -f '{{.Swarm.LocalNodeState}}'`;
    await eventually(
      () => lab.sh(lost, serves),
      (text) => text.trim().split('\n').join() === '0,inactive',
      3 * minuteMs,
    );
    // It unmounts after it has left the Swarm.
    const mounts = () => lab.sh(lost, 'mount | grep -c krillmanager/volume || true');
    await eventually(mounts, (count) => count === '0\n', minuteMs / 2);
    await allIsWell(['h1' as const, ...staying, removed].toSorted());
  });

  test('one server again', () => become('h1', []));
});
