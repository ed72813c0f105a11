import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, parseIp, paths } from '@krillmanager/core';
import { tcpReaches } from '@krillmanager/host';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { labBase } from '../harness/lab-base.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { testSplitBrain } from '../nodes/split-brain-tests.ts';
import { describeSurvival } from '../nodes/survival-tests.ts';
import { UbuntuLikeCluster } from './ubuntu-like-cluster.ts';

const place = { dir: '/var/tmp/krillmanager-lab-testing', net: '10.98.0', net6: 'fd98::' };
const cluster = new UbuntuLikeCluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  lab.base = await labBase('forky');
  await cluster.form(hosts);
}, 30 * minuteMs);

afterAll(() => lab.down());

test("the hosts have a recent Docker, with containerd's image store", async () => {
  const docker = await lab.sh('h1', "docker info -f '{{.ServerVersion}} {{.DriverStatus}}'");
  process.stdout.write(docker + (await lab.sh('h1', 'glusterd -V | head -1; rpki-client -V 2>&1')));
  expect(Number.parseInt(docker, 10)).toBeGreaterThanOrEqual(28);
  expect(docker).toContain('io.containerd.snapshotter');
});

test('they have Rust coreutils, whose sync reaches the kernel', async () => {
  expect(await lab.sh('h1', 'stat --version')).toContain('uutils');
  expect(await lab.sh('h1', 'strace -f -e syncfs sync --file-system /etc 2>&1')).toMatch(
    /syncfs\(\d+\) += 0/,
  );
});

test.each([
  ['RRDP', ''],
  ['rsync', '-R'],
])("the hosts' own rpki-client finds all ROAs over %s", async (_, option) => {
  const script = `cd "$(mktemp -d)"; mkdir cache out; cp ${paths.serving}/ta/ta.tal ${paths.serving}/tls/authority.pem .
    chown -R _rpki-client .; trap 'cat log >&2' EXIT
    echo "$(hostname -I | cut -d' ' -f1) rrdp.lab rsync.lab krill.lab" >hosts
    SSL_CERT_FILE=$PWD/authority.pem unshare --mount sh -c 'mount --bind hosts /etc/hosts; exec "$@"' sh \
      rpki-client -c ${option} -t $PWD/ta.tal -d cache out >log 2>&1
    grep fallback log || grep -c '^AS[0-9]' out/csv`;
  const isAll = (output: string) => Number(output) === smallTestbed.cas * smallTestbed.roas;
  for (const host of hosts) await eventually(() => lab.sh(host, script), isAll, 3 * minuteMs);
});

testSplitBrain(cluster);

describeSurvival(cluster, hosts);

test.each(hosts)(
  'after all that, ufw is on, and the world reaches only the services of %s',
  async (host) => {
    expect(await lab.sh(host, 'ufw status verbose')).toMatch(/Status: active.*deny \(incoming\)/s);
    const ip = parseIp(cluster.publicIp(host));
    const ports = [80, 443, 873, 2377, 9654, 24_007];
    const isOpen = await Promise.all(ports.map((port) => tcpReaches(ip, port)));
    expect(ports.filter((_, at) => isOpen[at])).toEqual([80, 443, 873]);
    await cluster.rsyncFollows(host);
    expect((await cluster.validate(host, 'rpki-client', 'rsync')).vrps).toEqual(
      await cluster.vrpsOn(host),
    );
  },
);
