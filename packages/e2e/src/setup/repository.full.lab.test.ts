import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { krillBuild } from '@krillmanager/supervisor/testing/krill-build';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { blocksOf } from '../harness/manual.ts';

const place = { dir: '/var/tmp/krillmanager-lab-repository', net: '10.46.0', net6: 'fd46::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const nodes: readonly LabHost[] = ['h1', 'h2', 'h3'];
/** It runs rpki-client, and a plain Krill with the customer's CA. That Krill's test bed plays the RIR. */
const outside: LabHost = 'h4';
const timeoutMs = 2 * minuteMs;

const configuration = `domains: { krill: krill.lab, rrdp: rrdp.lab, rsync: rsync.lab }
krill: { mode: repository, bgp: false }
tls: { mode: private }
`;

const krillConf = `storage_uri = "/srv/krill/"
log_type = "stderr"
unix_socket_enabled = false
service_uri = "https://rir.lab/"
admin_token = "token"
bgp_riswhois_enabled = false
[testbed]
rrdp_base_uri = "https://rir.lab/rrdp/"
rsync_jail = "rsync://rir.lab/repo/"
ta_aia = "rsync://rir.lab/ta/ta.cer"
ta_uri = "https://rir.lab/ta/ta.cer"
`;

/** The RIR has no web server, so validators fall back to rsync there. */
const rsyncdConf = `uid = root
use chroot = no
[repo]
path = /srv/krill/repo/rsync/current
[ta]
path = /srv/ta
`;

const atCustomer = (script: string, stdin = '') =>
  lab.sh(
    outside,
    `cd /srv; export PATH=/srv/bin:$PATH KRILL_CLI_SERVER=https://127.0.0.1:3000/ KRILL_CLI_TOKEN=token
    ${script}`,
    { stdin },
  );

/** Takes the place of DNS, for the customer's Krill and for rpki-client. */
const pointNamesTo = (node: LabHost) =>
  atCustomer(
    'cat >/etc/hosts',
    `127.0.0.1 localhost ${outside} rir.lab\n${cluster.ip(node)} krill.lab rrdp.lab rsync.lab\n`,
  );

const addRoas = (first: number, last = first) =>
  atCustomer(
    `for n in $(seq ${first} ${last}); do krillc roas update --ca customer --add "10.0.$n.0/24 => 64496"; done`,
  );

/** Waits until rpki-client, without a cache, has the ROAs from the first to this one. */
async function awaitRoas(count: number, transport: 'rrdp' | 'rsync' = 'rrdp'): Promise<void> {
  const script = `rm -rf cache out; install -d -o _rpki-client cache out
    SSL_CERT_FILE=/srv/authority.pem rpki-client -v -c ${transport === 'rsync' ? '-R' : ''} -t /srv/rir.tal -d /srv/cache /srv/out 2>&1 || true
    cat out/csv || true`;
  const prefixes = Array.from({ length: count }, (_, at) => `10.0.${at + 1}.0/24`).toSorted();
  await eventually(
    () => atCustomer(script),
    (output) =>
      output
        .match(/(?<=^AS64496,)[^,]+/gm)
        ?.toSorted()
        .join() === prefixes.join() &&
      (transport === 'rsync' ||
        output.includes('rrdp.lab/rrdp/notification.xml: loaded from network')),
    timeoutMs,
  );
}

const awaitStatus = (node: LabHost, pattern: RegExp) =>
  eventually(
    () => lab.sh(node, 'krillmanager status || true'),
    (text) => pattern.test(text),
    timeoutMs,
  );

async function awaitProbes(): Promise<void> {
  await eventually(
    async () => JSON.parse(await lab.sh('h2', 'krillmanager job probe-self', { stdin: '{}' })),
    ({ output }) => output?.problem === null,
    timeoutMs,
  );
  // In the lab, the names point only to the host that asks. `probe` expects all nodes in the DNS.
  const addresses = nodes.map((node) => cluster.ip(node));
  await eventually(
    () => cluster.probe('h2', addresses),
    ({ ok }) => ok,
    timeoutMs,
  );
}

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  await cluster.prepare(nodes, configuration);
  await lab.up(4);
  // The review of a hold asks the publisher's parent.
  for (const node of nodes) await lab.sh(node, `echo ${cluster.ip(outside)} rir.lab >>/etc/hosts`);
  await lab.sh(outside, 'install -d -m 755 /srv /srv/bin /srv/krill /srv/ta');
  const { programs } = krillBuild('unpatched');
  for (const name of ['krill', 'krillc'])
    await lab.push(outside, `${programs}/${name}`, `/srv/bin/${name}`);
  await pointNamesTo('h1');
  await atCustomer(
    'cat >krill.conf; systemd-run /srv/bin/krill --config /srv/krill.conf',
    krillConf,
  );
  await atCustomer(
    'cat >rsyncd.conf; systemd-run rsync --daemon --no-detach --config=/srv/rsyncd.conf',
    rsyncdConf,
  );
});
afterAll(() => lab.down());

test('a new cluster has no CA, is healthy, and asks for its first publisher', async () => {
  const summary = await cluster.init();
  expect(summary).toContain('krillc pubserver publishers add');
  expect(summary).not.toMatch(/child_request|parents add/);
  expect(JSON.parse(await cluster.krillc('h2', '--format=json', 'list'))).toEqual({ cas: [] });
  await cluster.awaitHealthy();
  await awaitStatus('h3', /Next:.*no publisher/s);
  await awaitProbes();
});

test('a plain Krill publishes there as the manual says, and rpki-client gets its ROAs', async () => {
  const fetchAnchor = `curl -fsSk -o ta/ta.cer https://127.0.0.1:3000/ta/ta.cer
    { echo rsync://rir.lab/ta/ta.cer; curl -fsSk https://127.0.0.1:3000/ta/ta.tal | grep -v ://; } >rir.tal`;
  await eventually(
    () => atCustomer(fetchAnchor),
    () => true,
    timeoutMs,
  );
  const tlsCa = await lab.exec('h1', ['cat', `${paths.serving}/tls/authority.pem`]);
  await atCustomer('cat >authority.pem; chmod 644 authority.pem rir.tal ta/ta.cer', tlsCa);

  await atCustomer('krillc add --ca customer');
  const request = await atCustomer('krillc repo request --ca customer');
  const [addPublisher] = blocksOf('host-a-customer.md', 'sh', 'Add a publisher');
  const response = await lab.sh(
    'h2',
    `cd /root; cat >publisher.xml\n${addPublisher}cat repository.xml`,
    { stdin: request },
  );
  await atCustomer(
    `cat >repository.xml; krillc repo configure --ca customer --response repository.xml
    krillc parents request --ca customer >child.xml
    krillc children add --ca testbed --child customer --request child.xml --ipv4 10.0.0.0/16 >parent.xml
    krillc parents add --ca customer --parent rir --response parent.xml`,
    response,
  );
  await eventually(
    () => atCustomer('krillc show --ca customer'),
    (text) => text.includes('10.0.0.0/16'),
    timeoutMs,
  );
  await addRoas(1, 12);
  await awaitRoas(12);
  await awaitRoas(12, 'rsync');
  await awaitProbes();
  expect(await awaitStatus('h3', /Krill has no CA.*one publisher/s)).not.toContain('Next:');
});

let backup: string;

test('the removal of the publisher is held, and a restore undoes it', async () => {
  backup = JSON.parse(await lab.sh('h1', 'krillmanager backup --json')).file;
  await addRoas(13);
  await awaitRoas(13);
  await cluster.krillc('h1', 'pubserver', 'publishers', 'remove', '--publisher', 'customer');
  // The example shows that an agent has reviewed the hold.
  await awaitStatus('h1', /13 of 13 ROA payloads would vanish, such as/);
  await awaitRoas(13);

  const output = await lab.sh('h1', `krillmanager restore --yes ${backup} 2>&1`, {
    timeoutMs: 5 * minuteMs,
  });
  expect(output).toMatch(/publishers .*customer.* are set back.*Restored\./s);
  await awaitRoas(12);
  await atCustomer('krillc bulk sync');
  await awaitRoas(13);
});

test('a bare data directory without a CA passes the checks of a migration', async () => {
  const output = await lab.sh(
    'h1',
    `mkdir /root/old; cd /root/old; tar -xzf ${backup}
    echo 'service_uri = "https://old.lab/"' >volume/krill/data/krill.conf
    krillmanager restore --dry-run /root/old/volume/krill/data`,
  );
  expect(output).toMatch(/the publishers customer.*know this Krill as https:\/\/old\.lab\//s);
});

test('after a failover, the publisher goes on in the same session', async () => {
  const before = await eventually(
    () => cluster.status('h1'),
    ({ ok, copiesWhole }) => ok && copiesWhole,
    timeoutMs,
  );
  const victim = cluster.hostOf(before.krill.node ?? '');
  const survivor = victim === 'h1' ? 'h2' : 'h1';
  await pointNamesTo(survivor);
  await lab.kill(victim);
  await awaitRoas(13);
  await awaitStatus(survivor, /one publisher/);
  await addRoas(14);
  // After a failed request, Krill would wait five minutes.
  await eventually(
    () => atCustomer('krillc bulk sync; sleep 2; krillc repo status --ca customer'),
    (text) => text.includes('Status: success'),
    timeoutMs,
  );
  await awaitRoas(14);
  const sessions = (await cluster.status(survivor)).nodes.flatMap(({ session }) => session ?? []);
  expect(sessions).toEqual(Array(2).fill(before.nodes[0]?.session));
});
