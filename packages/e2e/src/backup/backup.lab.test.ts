import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, onVolume, paths } from '@krillmanager/core';
import { RelyingParty, type Validation } from '@krillmanager/testkit/relying-party';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, sessionAt } from '../clients/added-roas.ts';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-backup', net: '10.69.0', net6: 'fd69::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const first = smallTestbed.cas * smallTestbed.roas;

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  await cluster.form(['h1']);
});
afterAll(() => lab.down());

interface Backup {
  readonly file: string;
  readonly bytes: number;
  readonly sha256: string;
  readonly objects: number;
}

const backUp = async (...options: readonly string[]): Promise<Backup> =>
  JSON.parse(await lab.exec('h1', ['krillmanager', 'backup', '--json', ...options]));

const restore = (file: string): Promise<string> =>
  lab.exec('h1', ['krillmanager', 'restore', '--yes', file], { timeoutMs: 5 * minuteMs });

/** Runs a validator until it has this number of payloads. */
const sees = async (party: RelyingParty, count: number): Promise<Validation> =>
  eventually(
    () => party.run(),
    ({ vrps }) => vrps.length === count,
    2 * minuteMs,
  );

test('a backup under load comes back, and validators follow with their caches', async () => {
  const load = addRoas(cluster, ['h1']);
  const backups: Backup[] = [];
  for (let at = 0; at < 5; at += 1) backups.push(await backUp(`/root/${at}.tgz`));
  const before = await load.stop();
  const kept = await backUp();
  expect(kept.file).toMatch(/^\/var\/backups\/krillmanager\/backup-\d{8}-\d{6}\.tgz$/);
  expect(await lab.sh('h1', `stat -c %a ${kept.file}; sha256sum ${kept.file}`)).toBe(
    `600\n${kept.sha256}  ${kept.file}\n`,
  );
  expect(backups.map(({ objects }) => objects)).toEqual(
    backups.map(({ objects }) => objects).toSorted((a, b) => a - b),
  );
  const later = ['--ca', 'benchmark-0', '--add', '10.0.0.200/32 => 64991'];
  await cluster.krillc('h1', 'roas', 'update', ...later);
  const parties = (['rpki-client', 'fort', 'routinator'] as const).map(
    (name) => new RelyingParty(name, 'rrdp', cluster.repositoryAt(cluster.ip('h1'))),
  );
  for (const party of parties) await sees(party, first + before.length + 1);
  const session = await sessionAt(cluster, 'h1');
  const shown = await lab.exec('h1', ['krillmanager', 'restore', '--dry-run', '--json', kept.file]);
  expect(JSON.parse(shown)).toMatchObject({ objects: kept.objects, added: 0, removed: 1 });
  await restore(kept.file);
  expect(await sessionAt(cluster, 'h1')).not.toBe(session);
  for (const party of parties) {
    const { vrps } = await sees(party, first + before.length);
    expect(vrps).toEqual(expect.arrayContaining([...before]));
    party.remove();
  }
  await cluster.awaitHealthy('h1');
});

test('each backup that was taken under load is complete', async () => {
  for (const at of [0, 2, 4]) {
    await restore(`/root/${at}.tgz`);
    const { vrps } = await cluster.validate('h1', 'rpki-client', 'rrdp');
    expect(vrps.length).toBeGreaterThanOrEqual(first);
    const shown = await cluster.krillc('h1', 'roas', 'list', '--ca', 'benchmark-0');
    expect(shown.trim().split('\n')).toHaveLength(vrps.length - first + smallTestbed.roas);
  }
  await cluster.awaitHealthy('h1');
});

test('a restore shares unchanged files with the former data', async () => {
  const names = await lab.sh(
    'h1',
    `stat -c %h ${paths.brick}/krill/data/cas/benchmark-0/command-0.json`,
  );
  // Each file of a brick has two names.
  expect(Number(names)).toBeGreaterThan(2);
});

test("the agent's unit allows the views that its audit needs", async () => {
  const record = `${paths.volume}/${onVolume.audit}`;
  await lab.sh('h1', `rm -f ${record}; systemctl restart krillmanager-agent`);
  const audit = await eventually(
    () => lab.sh('h1', `cat ${record} || true`),
    (text) => text !== '',
    4 * minuteMs,
  );
  expect(audit).toMatch(/"valid":\s*[1-9]/);
});

test("root creates no file through a link in the place of Krill's lock", async () => {
  const lock = `${paths.volume}/${onVolume.krillGuard}/lock.a`;
  await lab.exec('h1', ['krillmanager', 'stop']);
  await lab.sh('h1', `mv ${lock} ${lock}.kept; ln -s /root/planted ${lock}`);
  await expect(restore('/root/0.tgz')).rejects.toThrow('levels of symbolic links');
  expect(await lab.sh('h1', `mv ${lock}.kept ${lock}; ls /root`)).not.toContain('planted');
  await lab.exec('h1', ['krillmanager', 'start']);
});

test('a plain Krill with other paths moves in, and krillmanager can start after a stop', async () => {
  const volume = '/var/lib/krillmanager/volume/krill';
  await lab.exec('h1', ['krillmanager', 'stop']);
  await lab.sh(
    'h1',
    `mkdir -p /srv/krill; cp -r ${volume}/data ${volume}/ta /srv/krill
    sed -i 's|/var/krill/data/*repo|/srv/krill/data/repo|' /srv/krill/data/pubd_objects/0/snapshot.json
    printf 'bgp_risdumps_enabled = false\\ntiming_publish_next_hours = 72\\n' >/srv/krill/krill.conf
    rm /srv/krill/data/ssl/*; tar -C /srv -cJf /root/plain.tar.xz krill`,
  );
  const { objects } = await backUp('/root/stopped.tgz');
  expect(objects).toBeGreaterThan(first);
  await restore('/root/plain.tar.xz');
  expect(await lab.sh('h1', 'krillmanager config show')).toContain('timing_publish_next_hours: 72');
  await cluster.awaitHealthy('h1');
  const { vrps } = await cluster.validate('h1', 'rpki-client', 'rrdp');
  expect(vrps.length).toBeGreaterThanOrEqual(first);
});
