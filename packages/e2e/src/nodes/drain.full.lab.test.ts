import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { krillLabel, minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, expectRoas, sessionAt } from '../clients/added-roas.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { killCommand } from '../harness/kill-command.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-drain', net: '10.83.0', net6: 'fd83::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const hosts: readonly LabHost[] = ['h1', 'h2', 'h3'];
let krills: LabHost = 'h1';
let others: readonly LabHost[] = [];

jest.setTimeout(10 * minuteMs);

beforeAll(async () => {
  const { krill } = await cluster.form(hosts);
  krills = cluster.hostOf(krill.node ?? '');
  others = hosts.filter((host) => host !== krills);
}, 40 * minuteMs);

afterAll(() => lab.down());

/** The HTTP status of a path of the host's agent. */
const codeOf = (host: LabHost, path: string): Promise<string> =>
  lab.sh(host, `curl -s -o /dev/null -w '%{http_code}' localhost:9655${path}`);

const answers = (host: LabHost, path: string, code: string, timeoutMs = minuteMs) =>
  eventually(
    () => codeOf(host, path),
    (found) => found === code,
    timeoutMs,
  );

test('the server that runs Krill is drained, rebooted and undrained, and no request fails', async () => {
  await answers(krills, '/cluster', '200', 2 * minuteMs);
  const session = await sessionAt(cluster, 'h1');
  const adding = addRoas(cluster, others);
  await expectUndisturbed('drain', cluster, hosts, () =>
    lab.exec(krills, ['krillmanager', 'drain'], { timeoutMs: 5 * minuteMs }),
  );
  expect((await cluster.status('h1')).krill.node).not.toBe(cluster.ip(krills));
  expect([await codeOf(krills, '/ready'), await codeOf(krills, '/cluster')]).toEqual([
    '503',
    '200',
  ]);
  await expectUndisturbed('reboot and undrain', cluster, others, async () => {
    await lab.reboot(krills);
    await answers(krills, '/ready', '503');
    await lab.exec(krills, ['krillmanager', 'undrain'], { timeoutMs: 5 * minuteMs });
  });
  await answers(krills, '/ready', '200');
  await cluster.awaitHealthy();
  const first = smallTestbed.cas * smallTestbed.roas;
  await expectRoas(cluster, hosts, { session, first, added: await adding.stop() });
});

test("Krill's server reboots without a drain, Krill starts there again, and the session stays", async () => {
  const host = cluster.hostOf((await cluster.awaitWhole()).krill.node ?? '');
  const peers = hosts.filter((each) => each !== host);
  const [peer = 'h1'] = peers;
  const session = await sessionAt(cluster, peer);
  const changeLabels = async (option: string): Promise<void> => {
    for (const each of peers)
      await lab.sh(each, `docker node update ${option} $(docker info -f '{{.Swarm.NodeID}}')`);
  };
  // Otherwise the failover usually wins the race. No agent gives the label to a node without one.
  await changeLabels(`--label-rm ${krillLabel}`);
  await lab.reboot(host);
  await eventually(() => cluster.krillc(peer, 'list'), Boolean, 5 * minuteMs);
  await changeLabels(`--label-add ${krillLabel}=ok`);
  await cluster.krillc(peer, 'roas', 'update', '--ca=benchmark-0', '--add=10.0.0.0/24 => 64991');
  expect((await cluster.awaitHealthy()).krill.node).toBe(cluster.ip(host));
  await expectRoas(cluster, hosts, { first: 0, added: ['10.0.0.0/24 => AS64991'] });
  expect(await lab.exec(peer, ['krillmanager', 'events'])).not.toMatch(/session-reset|reissue/);
  for (const each of hosts) expect(await sessionAt(cluster, each)).toBe(session);
});

// The simulated cluster has a drain that dies, too.
testIfFull('drain and undrain that are killed can be run again', async () => {
  const { krill } = await cluster.awaitHealthy();
  const host = cluster.hostOf(krill.node ?? '');
  await answers(host, '/cluster', '200', 5 * minuteMs);
  for (const [command, ready] of Object.entries({ drain: '503', undrain: '200' })) {
    const argv = ['krillmanager', command, '--json'];
    await expectUndisturbed(`${command}, killed and again`, cluster, hosts, async () => {
      await killCommand(lab, host, argv, { said: '"event":"started"' });
      await lab.exec(host, argv, { timeoutMs: 5 * minuteMs });
    });
    await answers(host, '/ready', ready);
  }
  expect((await cluster.awaitHealthy()).krill.node).not.toBe(krill.node);
});

test('a second server is refused while one is drained', async () => {
  const [one = 'h1', two = 'h2'] = others;
  await answers(one, '/cluster', '200', 5 * minuteMs);
  await lab.exec(one, ['krillmanager', 'drain'], { timeoutMs: 5 * minuteMs });
  const { code, stderr } = await lab.tryExec(two, ['krillmanager', 'drain', '--yes']);
  expect({ code, stderr }).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(`krillmanager undrain ${cluster.ip(one)}`),
  });
  // Its agent learns of the drain at its next look.
  await eventually(
    async () => JSON.parse(await lab.sh(two, 'curl -s localhost:9655/status')),
    ({ drainedNodes = [] }) => drainedNodes.includes(cluster.ip(one)),
    minuteMs,
  );
  expect(await codeOf(two, '/cluster')).toBe('412');
});
