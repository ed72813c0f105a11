import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { type Fault, hourMs, minuteMs, paths } from '@krillmanager/core';
import { oldKrillData } from '@krillmanager/testkit/old-krill-data';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { openKrill } from '../harness/krill-login.ts';
import { blocksOf } from '../harness/manual.ts';
import { migrateByWizard } from './migrate-by-wizard.ts';
import { runPlainKrill } from './plain-krill.ts';

const place = { dir: '/var/tmp/krillmanager-lab-moved', net: '10.74.0', net6: 'fd74::' };
const cluster = new Cluster(place);
const { lab } = cluster;

jest.setTimeout(20 * minuteMs);

beforeAll(async () => {
  await lab.down();
  await lab.up(1);
  await cluster.install('h1');
  for (const version of ['0.9.6', '0.13.1']) {
    await lab.push('h1', oldKrillData(version), `/root/krill-${version}.tar.xz`);
  }
});
afterAll(() => lab.down());

/** The parent of the old CAs is gone. Their certificates expire on 2027-12-22, and the audit says so. */
const isExpiry = ({ code, what }: Fault): boolean =>
  code === 'roas-invalid' && /^CA example: .*\.cer expired at 2027-12-22/.test(what);

const awaitHealthyButForExpiry = () =>
  eventually(
    async () => (await cluster.status('h1')).faults,
    (faults) => faults?.every(isExpiry) === true,
    3 * minuteMs,
  );

/** Krill has the ROAs, they are served, and so is a change. */
async function isPublished(): Promise<void> {
  await awaitHealthyButForExpiry();
  const roas = await cluster.krillc('h1', 'roas', 'list', '--ca', 'example');
  expect(roas.match(/ => 64496/g)).toHaveLength(3);
  const served = '/var/lib/krillmanager/publish/rsync/current';
  const found = () => lab.sh('h1', `find -L ${served} -type f -printf '%f %T@\\n'`);
  const isThere = (text: string): boolean => text.match(/\.roa /g)?.length === 3;
  await eventually(found, isThere, 2 * minuteMs);
  const shown = await cluster.krillc(
    'h1',
    'pubserver',
    'publishers',
    'show',
    '--publisher',
    'example',
  );
  expect(shown.match(/\.roa/g)).toHaveLength(3);
  const issues = await cluster.krillc('h1', 'show', '--ca', 'example');
  expect(issues).toContain('192.0.2.0/24');
  await cluster.krillc('h1', 'roas', 'update', '--ca', 'example', '--add', '192.0.2.0/24 => 64497');
  await eventually(found, (text) => text.match(/\.roa /g)?.length === 4, 2 * minuteMs);
}

test('the wizard lets a Krill 0.9.6 move in, and serves nothing before', async () => {
  await migrateByWizard(lab, '/root/krill-0.9.6.tar.xz', { isLive: true, hasFile: false });
  await isPublished();
});

test('a Krill 0.13.1 takes its place', async () => {
  const restore = ['krillmanager', 'restore', '--yes', '/root/krill-0.13.1.tar.xz'];
  // Without its parent, the ROAs cannot be verified.
  expect(await lab.tryExec('h1', restore, { timeoutMs: 5 * minuteMs })).toMatchObject({ code: 7 });
  await isPublished();
});

test('an older Krill is refused, and nothing changes', async () => {
  await lab.sh('h1', `mkdir -p /root/old/cas/ca; printf '"0.8.2"' >/root/old/cas/version`);
  const { code, stderr } = await lab.tryExec('h1', [
    'krillmanager',
    'restore',
    '--yes',
    '/root/old',
  ]);
  expect({ code, stderr }).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('cannot take over the data of Krill 0.8.2'),
  });
  await awaitHealthyButForExpiry();
});

test('a Krill 0.16.2 is tried from a pipe, and moves in with its child and its ASPA', async () => {
  await lab.down();
  await lab.up(1);
  await cluster.install('h1');
  await lab.push('h1', oldKrillData('0.16.2'), '/root/krill.tar.xz');
  const [trial = ''] = blocksOf('moving-in.md', 'sh');
  const verdict = await lab.sh(
    'h1',
    `mkdir /var/lib/krill; tar -xf /root/krill.tar.xz -C /var/lib/krill; mv /var/lib/krill/krill.conf /etc
     ${trial.replace('ssh root@OLD ', '')}`,
    { timeoutMs: 5 * minuteMs },
  );
  expect(verdict).toMatch(
    /does not come along.*✓ Krill works .* 3 CAs and 3 ROAs.*take a new copy/s,
  );

  await migrateByWizard(lab, '/root/krill.tar.xz', {
    isLive: false,
    hasFile: false,
    name: 'krill.lab',
  });
  await cluster.awaitHealthy();
  await cluster.trust('h1');
  expect(await cluster.vrpsOn('h1')).toEqual([
    '192.0.2.0/24 => AS64496',
    '198.51.100.0/24 => AS64497',
    '2001:db8::/32 => AS64496',
  ]);
  expect(await lab.sh('h1', 'krillmanager aspas export')).toContain('example,64496,64500');
});

test('a Krill with users, an HSM, long manifests and RRDP at / moves in, and loses nothing', async () => {
  await lab.down();
  await lab.up(1);
  await cluster.install('h1');
  const { token, user, password, payloads } = await runPlainKrill(lab, 'h1');
  await lab.sh(
    'h1',
    `cd /root; tar --dereference -C /var/lib/krill -czf krill.tgz data -C /etc krill.conf
    rm -r /var/lib/krill /etc/krill.conf; chown -R 1012:1012 /opt/hsm/tokens
    mkdir -p /etc/krillmanager; cat >${paths.configuration}`,
    { stdin: blocksOf('moving-in.md', 'yaml')[0] ?? '' },
  );
  await migrateByWizard(lab, '/root/krill.tgz', {
    isLive: false,
    hasFile: true,
    name: 'krill.lab',
  });

  const { uris } = await cluster.awaitHealthy();
  expect(uris.rrdp).toBe('https://rrdp.lab/notification.xml');
  expect(await cluster.adminToken()).toBe(token);
  await cluster.trust('h1');
  const valid = () => cluster.vrpsOn('h1');
  expect(await valid()).toEqual(payloads);

  const browser = await openKrill(cluster.ip('h1'), cluster.outside);
  try {
    await browser.logIn(user, password);
    await browser.openCa('benchmark-0');
    await browser.shows('10.0.0.0/24');
    expect(await browser.addRoa('benchmark-0', '10.0.0.0/24', 64_999)).toBe(200);
  } finally {
    await browser.close();
  }
  await eventually(valid, (found) => found.includes('10.0.0.0/24 => AS64999'), 2 * minuteMs);
  const shown = await cluster.krillc('h1', '--format=json', 'show', '--ca', 'benchmark-0');
  const [, key = ''] = /"key_id": "(\w+)"/.exec(shown) ?? [];
  expect(await lab.sh('h1', `ls ${paths.volume}/krill/data/keys`)).not.toContain(key);
  await cluster.rsyncFollows('h1');
  const crl = `${paths.publish}/rsync/current/benchmark-0/0/*.crl`;
  const end = await lab.sh('h1', `openssl crl -inform der -noout -nextupdate -in ${crl}`);
  expect(Date.parse(end.split('=')[1] ?? '') - Date.now()).toBeGreaterThan(71 * hourMs);
});
