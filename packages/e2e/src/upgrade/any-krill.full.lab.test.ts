import { globSync } from 'node:fs';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { RelyingParty } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { ownRelease } from '../harness/cluster.ts';
import { clusterToUpgrade } from './upgraded-cluster.ts';

jest.setTimeout(15 * minuteMs);

const place = { dir: '/var/tmp/krillmanager-lab-any-krill', net: '10.96.0', net6: 'fd96::' };
const { cluster, releases, upgrade, undisturbed } = clusterToUpgrade(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
const [unpatched = ''] = globSync(`${import.meta.dirname}/../../../../dist/unpatched/*.tar.gz`);

/** It keeps its cache through all tests. */
let validator: RelyingParty;
beforeAll(() => {
  validator = new RelyingParty('rpki-client', 'rrdp', cluster.repositoryAt(cluster.ip('h2')));
});
afterAll(() => validator.remove());

let origin = 65_000;
const awaitVrps = (isRight: (origins: readonly string[]) => boolean) =>
  eventually(
    () => validator.run(),
    ({ vrps }) => isRight(vrps.map((vrp) => vrp.replace(/.* AS/, ''))),
    2 * minuteMs,
    ({ vrps, log }) => `${vrps}\n${log}`,
  );

/** @returns its AS number, once the validator has it */
async function addRoa(host: LabHost = 'h2'): Promise<string> {
  const asn = String(++origin);
  const roa = ['--ca', 'benchmark-0', '--add', `10.0.0.0/24 => ${asn}`];
  await eventually(
    () => cluster.krillc(host, 'roas', 'update', ...roa),
    () => true,
    2 * minuteMs,
  );
  await awaitVrps((origins) => origins.includes(asn));
  return asn;
}

const awaitHealed = () =>
  eventually(
    () => cluster.status('h1'),
    ({ ok, copiesWhole }) => ok && copiesWhole,
    5 * minuteMs,
    ({ problems }) => problems.join('; '),
  );

async function changeTo(archive: string): Promise<void> {
  await lab.push('h1', archive, '/root/new.tar.gz');
  await undisturbed(async () =>
    expect(await upgrade('/root/new.tar.gz')).toMatchObject({ code: 0 }),
  );
}

const syncsOnBricks = () =>
  Promise.all(
    hosts.map(async (host) =>
      /^\S*S/.test(await lab.sh(host, 'lsattr -d /srv/krillmanager/brick/krill/data/cas')),
    ),
  );
const notes = async () => (await cluster.status('h1')).nodes.flatMap((node) => node.notes);

test('`upgrade` changes to the unpatched Krill, and status has one note about it', async () => {
  await validator.run();
  await changeTo(unpatched);
  expect(await releases()).toEqual([expect.stringMatching(/\+krill\d[\d.]+-[\da-f]{12}$/)]);
  expect(await lab.sh('h3', 'krillmanager version')).toContain('Krill has none of our patches');
  const aboutKrill = async () => (await notes()).filter((note) => note.includes('which-krill'));
  expect(await eventually(aboutKrill, (found) => found.length > 0, minuteMs)).toHaveLength(1);
  expect(await syncsOnBricks()).toEqual([true, true, true]);
});

test('it fails over', async () => {
  const krills = cluster.hostOf((await awaitHealed()).krill.node ?? '');
  const before = await addRoa();
  await lab.kill(krills);
  const other = hosts.find((host) => host !== krills) ?? 'h1';
  const roas = () => cluster.krillc(other, 'roas', 'list', '--ca', 'benchmark-0');
  expect(await eventually(roas, () => true, 2 * minuteMs)).toContain(`=> ${before}`);
  await lab.boot(krills);
  await addRoa();
});

test('a power cut of all nodes loses no ROA that it has just accepted', async () => {
  await awaitHealed();
  const asn = String(++origin);
  await cluster.krillc(
    'h1',
    'roas',
    'update',
    '--ca',
    'benchmark-1',
    '--add',
    `10.0.1.0/24 => ${asn}`,
  );
  await lab.kill(...hosts);
  await lab.up(hosts.length);
  await cluster.awaitHealthy('h1', 5 * minuteMs);
  await awaitVrps((origins) => origins.includes(asn));
});

test('after a revert of all nodes, the validator drops what Krill has forgotten', async () => {
  await awaitHealed();
  await lab.copyDisks('snapshot', hosts);
  await lab.up(hosts.length);
  const forgotten = [await addRoa(), await addRoa(), await addRoa()];
  await lab.copyDisks('revert', hosts);
  await lab.up(hosts.length);
  await addRoa();
  await awaitVrps((origins) => !origins.some((each) => forgotten.includes(each)));
  await cluster.awaitHealthy('h1', 5 * minuteMs);
});

test('a backup is restored', async () => {
  await awaitHealed();
  await lab.sh('h1', 'krillmanager backup /root/backup.tgz');
  const later = await addRoa();
  await lab.sh('h1', 'krillmanager restore --yes /root/backup.tgz', { timeoutMs: 10 * minuteMs });
  await awaitVrps((origins) => origins.length > 0 && !origins.includes(later));
});

test('`upgrade` changes back to the patched Krill', async () => {
  await awaitHealed();
  await changeTo(ownRelease());
  await eventually(syncsOnBricks, (all) => !all.includes(true), minuteMs);
  expect((await notes()).join()).not.toContain('which-krill');
  await addRoa();
});
