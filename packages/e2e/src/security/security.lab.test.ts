import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster, type StatusJson } from '../harness/cluster.ts';
import { withJoinSecret } from '../harness/join-secret.ts';
import { blocksOf } from '../harness/manual.ts';
import { smallTestbed } from '../harness/small-testbed.ts';
import { withstandsImpostors } from './impostors.ts';
import { keyCrossesCable, ordinaryUserGetsKey, volume } from './outsiders.ts';

const place = { dir: '/var/tmp/krillmanager-lab-security', net: '10.92.0', net6: 'fd92::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const nodes: readonly LabHost[] = ['h1', 'h2', 'h3'];
const long = { timeoutMs: 10 * minuteMs };

jest.setTimeout(20 * minuteMs);

const probes = async (from: LabHost, to: LabHost): Promise<boolean> =>
  (await lab.tryExec(from, ['gluster', '--timeout=10', 'peer', 'probe', cluster.ip(to)])).code ===
  0;

/** Whether the glusterd of a node talks to this host. */
const isHeard = async (from: LabHost, to: LabHost): Promise<boolean> => {
  const argv = ['gluster', '--timeout=5', `--remote-host=${cluster.ip(to)}`, 'volume', 'list'];
  return (await lab.tryExec(from, argv)).stdout.includes('krillmanager');
};

const tablesOf = (host: LabHost) => lab.exec(host, ['nft', 'list', 'tables']);

beforeAll(async () => {
  await lab.down();
  await lab.up(4);
  await Promise.all(nodes.map((host) => cluster.install(host)));
  const file = `cat | install -D /dev/stdin ${paths.configuration}; sync -f /etc`;
  await lab.sh('h1', file, { stdin: smallTestbed.configuration });
});
afterAll(() => lab.down());

describe('before a server is a node', () => {
  test('its glusterd takes no probe once the release is installed', async () => {
    expect(await probes('h4', 'h2')).toBe(false);
  });

  test('its packet filter is loaded before the network, without the agent', async () => {
    await lab.sh(
      'h2',
      `open-cluster-ports --peers ${cluster.ip('h1')},${cluster.ip('h3')},${cluster.ip('h4')}`,
    );
    await lab.reboot('h2');
    expect(await tablesOf('h2')).toContain('krillmanager');
    const since = async (unit: string) =>
      Number(await lab.sh('h2', `systemctl show --value -p ActiveEnterTimestampMonotonic ${unit}`));
    const loaded = await since('krillmanager-firewall.service');
    expect(loaded).toBeGreaterThan(0);
    expect(await since('network-pre.target')).toBeGreaterThanOrEqual(loaded);
  });

  test('it changes nothing for a stranger, even one that skips the checks', async () => {
    for (const host of nodes.slice(1))
      await lab.exec(host, ['krillmanager', '--slave=1', withJoinSecret, 'init']);
    const [node, stranger] = [cluster.ip('h2'), cluster.ip('h4')];
    const trust = { serial: 1, tls: false, certificates: {} };
    const enrolment = JSON.stringify({ node, nodes: [node, stranger], trust });
    const query = new URLSearchParams({ enrolment, seal: '0'.repeat(64), nodes: stranger });
    const facts = await lab.exec('h4', ['curl', '-s', `http://${node}:9655/recruit?${query}`]);
    expect(JSON.parse(facts)).toMatchObject({
      named: [],
      storageTls: { isOn: true, serial: null },
    });
    expect(await probes('h4', 'h2')).toBe(false);
  });
});

describe('a new cluster', () => {
  beforeAll(async () => {
    await cluster.init();
    await cluster.awaitHealthy();
  });

  test('restricts its internal ports where open-cluster-ports has not run', async () => {
    const reaches = async (from: LabHost, host: LabHost, port: number) =>
      (
        await lab.tryExec(from, [
          'timeout',
          '1',
          'bash',
          '-c',
          `</dev/tcp/${cluster.ip(host)}/${port}`,
        ])
      ).code !== 124;
    for (const host of ['h1', 'h3'] as const) {
      for (const port of [2377, 3000, 9654, 24_007])
        expect([port, await reaches('h4', host, port), await reaches('h2', host, port)]).toEqual([
          port,
          false,
          true,
        ]);
      for (const port of [22, 443, 9655]) expect(await reaches('h4', host, port)).toBe(true);
      expect(await lab.sh(host, `jq -c .scope ${paths.told}/firewall.json`)).toBe('[]\n');
    }
  });

  test('sends no key in clear, and gives none to an ordinary user', async () => {
    expect(await keyCrossesCable(cluster, 'h3', 'secret')).toBe(false);
    expect(await ordinaryUserGetsKey(cluster, 'h3')).toBe(false);
    const readable = `setpriv --reuid=65534 --regid=65534 --clear-groups \
      grep -rlsE 'PRIVATE KEY|private_key' /var/lib/krillmanager /srv/krillmanager /run/krillmanager || true`;
    expect(await lab.sh('h3', readable)).toBe('');
  });

  test('shows rsyncd and krillsync no key', async () => {
    for (const name of ['rsyncd', 'krillsync']) {
      const search = `grep -rlsE 'PRIVATE KEY|private_key' /serving /publish /krill /barrier /logs; echo searched`;
      const output = await lab.exec('h2', [
        'docker',
        'exec',
        `krillmanager-${name}`,
        'sh',
        '-c',
        search,
      ]);
      expect([name, output]).toEqual([name, 'searched\n']);
    }
  });

  test('keeps the key of each node on that node', async () => {
    const line = (await lab.sh('h2', `sed -n 3p ${paths.storageTls}/identity.pem`)).trim();
    const search = (host: LabHost) =>
      lab.sh(host, 'grep -rlsFf - /var/lib/krillmanager /srv /var/log /etc || true', {
        stdin: line,
      });
    expect(await Promise.all(nodes.map(search))).toEqual([
      '',
      `${paths.storageTls}/identity.pem\n`,
      '',
    ]);
  });

  withstandsImpostors(cluster);

  test('takes a node back that has stopped serving although it is listed', async () => {
    const departure = '{ cluster: .cluster.id, outlived: true, former: { cluster, nodes } }';
    await lab.sh(
      'h3',
      `curl -s localhost:9655/status | jq '${departure}' >/root/left.json
      systemctl stop krillmanager-agent; docker rm -f $(docker ps -q); docker swarm leave --force
      mv /root/left.json ${paths.local}; systemctl start krillmanager-agent`,
    );
    await cluster.init();
    const isBack = ({ ok, nodes: all }: StatusJson) =>
      ok && all.every(({ swarm }) => swarm === 'manager');
    await eventually(() => cluster.status('h1'), isBack, 5 * minuteMs);
  });

  test('refuses a node that it has removed, although that has its key', async () => {
    await cluster.prepareSlave('h4');
    await cluster.initWith(['h2', 'h3', 'h4']);
    expect(await isHeard('h4', 'h3')).toBe(true);
    await lab.sh('h4', `cp -a ${paths.storageTls} /root/stolen`);
    await cluster.init('--yes');
    await lab.sh(
      'h4',
      `systemctl stop krillmanager-agent; cp -aT /root/stolen ${paths.storageTls}`,
    );
    // Only GlusterFS's own check is left.
    await lab.sh('h3', 'open-cluster-ports --world');
    expect(await isHeard('h4', 'h3')).toBe(false);
    await lab.sh('h3', 'open-cluster-ports');
  });

  test('has other secrets after the page about a theft, and all its ROAs', async () => {
    const ofCluster = `cd ${volume}; sha256sum krill/guard/admin-token tls/*.key krill/data/ssl/key.pem | cut -c-64
      docker swarm join-token -q worker; docker swarm join-token -q manager
      krillc pubserver publishers show --publisher benchmark-0 | grep ^id:
      krillc show --ca benchmark-0 --format json | jq -r '.resource_classes[].keys.active.active_key.key_id'`;
    const ofNode = `sha256sum ${paths.storageTls}/identity.pem ${paths.identity}/key.pem /var/lib/docker/swarm/certificates/* | cut -c-64`;
    const secrets = async () =>
      (await Promise.all([lab.sh('h1', ofCluster), ...nodes.map((host) => lab.sh(host, ofNode))]))
        .join('')
        .trim()
        .split('\n');
    const before = await secrets();
    const token = await cluster.adminToken();
    for (const block of blocksOf('after-a-theft.md', 'sh')) {
      await lab.sh(
        'h1',
        block.replace('krill.example.net', 'krill.lab').replaceAll('example', 'benchmark-0'),
        long,
      );
    }
    // What a registry does.
    const request = '--request=/root/child.xml';
    await cluster.krillc(
      'h1',
      'children',
      'update',
      '--ca=testbed',
      '--child=benchmark-0',
      request,
    );
    await cluster.krillc('h1', 'bulk', 'refresh');
    const kept = async () => (await secrets()).filter((each) => before.includes(each));
    await eventually(kept, (left) => left.length === 0, 5 * minuteMs);
    const ask = `curl -sk -o /dev/null -w '%{http_code}' -H @- https://krill.lab/api/v1/authorized`;
    const asked = (given: string) => lab.sh('h2', ask, { stdin: `Authorization: Bearer ${given}` });
    await cluster.awaitHealthy();
    expect([await asked(token), await asked(await cluster.adminToken())]).toEqual(['403', '200']);
    // New connections use the new keys.
    await lab.reboot('h2');
    await cluster.awaitHealthy();
    // systemd drops a unit if its order has a cycle.
    await lab.sh(
      'h2',
      'systemctl is-active krillmanager-brick; systemd-analyze verify multi-user.target 2>&1 | (! grep cycle)',
    );
    await cluster.trust('h1');
    const { vrps } = await cluster.validate('h2', 'rpki-client', 'rrdp');
    expect(vrps).toHaveLength(smallTestbed.cas * smallTestbed.roas);
  });
});
