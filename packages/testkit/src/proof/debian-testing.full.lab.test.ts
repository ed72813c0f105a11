import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '../lab.ts';
import { Cluster } from './cluster.ts';
import { labBase } from './lab-base.ts';
import { smallTestbed } from './small-testbed.ts';
import { describeSurvival } from './survival-proof.ts';
import { eventually } from './until.ts';

/** The image store changes first, because a slave's agent loads its images as soon as it runs. */
class ContainerdCluster extends Cluster {
  override async install(host: LabHost): Promise<void> {
    const stdin = JSON.stringify({ features: { 'containerd-snapshotter': true } });
    const script = 'cat >/etc/docker/daemon.json; sync -f /etc; systemctl restart docker';
    await this.lab.sh(host, script, { stdin });
    await super.install(host);
  }
}

const place = { dir: '/var/tmp/krillmanager-lab-testing', net: '10.98.0', net6: 'fd98::' };
const cluster = new ContainerdCluster(place);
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

test.each([
  ['RRDP', ''],
  ['rsync', '-R'],
])("the hosts' own rpki-client finds all ROAs over %s", async (_, option) => {
  const script = `cd "$(mktemp -d)"; mkdir cache out; cp ${paths.serving}/ta/ta.tal ${paths.serving}/tls/authority.pem .
    chown -R _rpki-client .; trap 'cat log >&2' EXIT
    SSL_CERT_FILE=$PWD/authority.pem rpki-client -c ${option} -t $PWD/ta.tal -d cache out >log 2>&1
    grep fallback log || grep -c '^AS[0-9]' out/csv`;
  const isAll = (said: string) => Number(said) === smallTestbed.cas * smallTestbed.roas;
  for (const host of hosts) await eventually(() => lab.sh(host, script), isAll, 3 * minuteMs);
});

describeSurvival(cluster, hosts);
