import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { askHttp } from '@krillmanager/host';
import { krillBuild } from '@krillmanager/supervisor/testing/krill-build';
import type { LabHost } from '@krillmanager/testkit/lab';
import { OutsidePublisher } from '@krillmanager/testkit/outside-publisher';
import { eventually } from '@krillmanager/testkit/until';
import { migrateByWizard } from '../backup/migrate-by-wizard.ts';
import { sessionAt } from '../clients/added-roas.ts';
import { fetchNotification } from '../clients/client.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster, ownRelease } from '../harness/cluster.ts';
import { previousRelease, releaseIn } from './previous-release.ts';

const place = { dir: '/var/tmp/krillmanager-lab-upgrade-repo', net: '10.42.0', net6: 'fd42::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

const configuration = `domains: { krill: krill.lab, rrdp: rrdp.lab, rsync: rsync.lab }
krill: { mode: repository, bgp: false }
tls: { mode: private }
`;

const plainToken = 'the-token-of-the-old-server';
const krillConf = `storage_uri = "/var/lib/krill/data/"
ip = "${cluster.ip('h1')}"
log_type = "stderr"
unix_socket_enabled = false
service_uri = "https://krill.lab/"
admin_token = "${plainToken}"
bgp_riswhois_enabled = false
`;

/** What Krill has accepted: the Base64 of each object, by URI. */
let objects = new Map<string, string>();
let objectsInBackup = objects;
const publishers: OutsidePublisher[] = [];

jest.setTimeout(30 * minuteMs);
afterAll(() => lab.down());

const run = (script: string) => lab.sh('h1', script, { timeoutMs: 20 * minuteMs });

const endpointAt = async (host: LabHost) => ({
  host: cluster.ip(host),
  ca: readFileSync(cluster.authority),
  servername: 'krill.lab',
  headers: { host: 'krill.lab', authorization: `Bearer ${await cluster.adminToken()}` },
});

/** Each object has a new name, so that no later change hides its loss. @param retryMs repeats a failed exchange */
async function publishOne(publisher: OutsidePublisher, retryMs = 0): Promise<void> {
  const content = randomBytes(500);
  const uri = `${publisher.base}0/${content.toString('hex', 0, 8)}.crl`;
  await eventually(
    () => publisher.publish({ [uri]: content }),
    () => true,
    retryMs,
  );
  objects.set(uri, content.toString('base64'));
}

async function snapshotAt(host: LabHost): Promise<ReadonlyMap<string, string>> {
  const [ip, ca] = [cluster.ip(host), readFileSync(cluster.authority)];
  const path = /<snapshot uri="https:\/\/rrdp\.lab([^"]+)"/.exec(
    await fetchNotification(ip, ca),
  )?.[1];
  const { body } = await askHttp(`https://${ip}${path}`, {
    ca,
    servername: 'rrdp.lab',
    headers: { host: 'rrdp.lab' },
    timeoutMs: 10_000,
    largestBytes: Number.POSITIVE_INFINITY,
  });
  const elements = [...String(body).matchAll(/<publish uri="([^"]+)">([^<]+)</g)];
  return new Map(elements.map(([, uri = '', text = '']) => [uri, text.replaceAll(/\s/g, '')]));
}

async function expectServed(nodes = hosts): Promise<void> {
  for (const host of nodes) {
    const snapshot = await eventually(
      () => snapshotAt(host),
      ({ size }) => size === objects.size,
      3 * minuteMs,
      ({ size }) => `${host} serves ${size} objects instead of ${objects.size}`,
    );
    expect(snapshot).toEqual(objects);
  }
}

test('a repository of the last release is upgraded while publishers write, and loses nothing', async () => {
  cluster.release = await previousRelease();
  await cluster.prepare(hosts, configuration);
  await cluster.init();
  await cluster.awaitWhole();
  await cluster.trust('h1', { hasTal: false });
  for (const host of hosts)
    publishers.push(await OutsidePublisher.add(await endpointAt(host), `via-${host}`));
  for (const publisher of publishers) await publishOne(publisher);
  await expectServed();
  await run('krillmanager backup /root/before.tgz');
  objectsInBackup = new Map(objects);
  const session = await sessionAt(cluster, 'h1');
  await lab.push('h1', ownRelease(), '/root/next.tar.gz');

  let isOver = false;
  const upgrade = () =>
    run('krillmanager upgrade /root/next.tar.gz').finally(() => {
      isOver = true;
    });
  // A failed request is repeated: this suite looks for lost objects, and `writers` for failed requests.
  const keepPublishing = async (publisher: OutsidePublisher): Promise<void> => {
    for (; !isOver; await sleep(5000)) await publishOne(publisher, 3 * minuteMs);
  };
  await expectUndisturbed('upgrade', cluster, hosts, () =>
    Promise.all([upgrade(), ...publishers.map(keepPublishing)]),
  );

  expect(objects.size).toBeGreaterThan(3 * objectsInBackup.size);
  for (const publisher of publishers) await publishOne(publisher);
  await expectServed();
  const node = { session, release: releaseIn(ownRelease()) };
  expect((await cluster.awaitWhole()).nodes).toMatchObject(hosts.map(() => node));
});

test("that release's backup is restored in a new session, and its publishers go on", async () => {
  const session = await sessionAt(cluster, 'h1');
  await expectUndisturbed('restore', cluster, hosts, () =>
    run('krillmanager restore --yes /root/before.tgz'),
  );
  objects = objectsInBackup;
  await expectServed();
  expect(await sessionAt(cluster, 'h1')).not.toBe(session);
  for (const publisher of publishers) await publishOne(publisher);
  await expectServed();
  await cluster.awaitHealthy();
});

/** Runs an unpatched Krill without a CA on h1. @returns its publisher */
async function startPlainRepository(): Promise<OutsidePublisher> {
  const { programs } = krillBuild('unpatched');
  await lab.push('h1', `${programs}/krill`, '/root/krill');
  await lab.sh(
    'h1',
    'mkdir -p /var/lib/krill/data; cat >/etc/krill.conf; systemd-run --unit krill /root/krill --config /etc/krill.conf',
    { stdin: krillConf },
  );
  const [host, authorization] = [cluster.ip('h1'), `Bearer ${plainToken}`];
  const uris = { rrdp_base_uri: 'https://rrdp.lab/rrdp/', rsync_jail: 'rsync://rsync.lab/repo/' };
  await run(`curl -fsSk --retry 60 --retry-delay 1 --retry-connrefused -H 'Authorization: ${authorization}' \\
    --json '${JSON.stringify(uris)}' https://${host}:3000/api/v1/pubd/init`);
  // Its certificate is self-signed.
  const endpoint = { host, port: 3000, rejectUnauthorized: false, headers: { authorization } };
  return OutsidePublisher.add(endpoint, 'customer');
}

test('the wizard migrates a plain publication server, and its publisher goes on', async () => {
  await lab.down();
  await lab.up(1);
  objects = new Map();
  const publisher = await startPlainRepository();
  await publishOne(publisher);
  await eventually(
    () => run('find /var/lib/krill/data/repo/rsync/current -name "*.crl"'),
    Boolean,
    2 * minuteMs,
  );
  await run(`systemctl stop krill
    tar --dereference -C /var/lib/krill -czf /root/krill.tgz data -C /etc krill.conf
    rm -r /var/lib/krill /etc/krill.conf`);
  cluster.release = null;
  await cluster.install('h1');

  await migrateByWizard(lab, '/root/krill.tgz', {
    isLive: false,
    hasFile: false,
    name: 'krill.lab',
    lacksCa: true,
  });

  expect(await run(`cat ${paths.configuration}`)).toContain('mode: repository');
  await cluster.trust('h1', { hasTal: false });
  await expectServed(['h1']);
  await publishOne(publisher.through(await endpointAt('h1')));
  await expectServed(['h1']);
  await cluster.awaitHealthy();
});
