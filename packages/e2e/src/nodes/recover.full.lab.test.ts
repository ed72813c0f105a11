import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { testIfFull } from '@krillmanager/testkit/test-if-full';
import { eventually } from '@krillmanager/testkit/until';
import { addRoas, expectRoas } from '../clients/added-roas.ts';
import { expectUndisturbed } from '../clients/undisturbed.ts';
import { Cluster } from '../harness/cluster.ts';
import { inStep, killCommand } from '../harness/kill-command.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-recover', net: '10.82.0', net6: 'fd82::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const first = smallTestbed.cas * smallTestbed.roas;
let added: readonly string[] = [];

jest.setTimeout(20 * minuteMs);

const bricksComplete = (host: LabHost, timeoutMs = 2 * minuteMs) =>
  eventually(
    () => cluster.status(host),
    ({ copiesWhole }) => copiesWhole,
    timeoutMs,
  );

beforeAll(async () => {
  await cluster.form(['h1', 'h2', 'h3', 'h4']);
  await bricksComplete('h1');
});
afterAll(() => lab.down());

const recover = (...options: readonly string[]) =>
  lab.tryExec('h1', ['krillmanager', 'recover', ...options], { timeoutMs: 10 * minuteMs });

const left: readonly LabHost[] = ['h1', 'h4'];

/** Recovers the cluster, which lost h2 and h3, and checks what the command says. */
async function recovered(): Promise<void> {
  const { code, stdout, stderr } = await recover('--yes', '--json');
  expect({ code, stderr }).toMatchObject({ code: 0 });
  expect(JSON.parse(stdout.trim().split('\n').at(-1) ?? '')).toMatchObject({
    ok: true,
    epoch: 2,
    nodes: left.map((host) => cluster.ip(host)),
    lost: ['10.82.0.2', '10.82.0.3'],
  });
}

test('a cluster with its quorum is not recovered', async () => {
  const { code, stderr } = await recover('--yes');
  expect(code).toBe(1);
  expect(stderr).toContain('the cluster has its quorum');
});

test('two of four servers go on with every ROA, and their clients notice nothing', async () => {
  const roas = addRoas(cluster, ['h1']);
  await new Promise((resolve) => setTimeout(resolve, 5000));
  added = await roas.stop();
  await lab.kill('h2', 'h3');
  expect(added.length).toBeGreaterThan(0);
  const asked = await recover('--no-input');
  expect(asked).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('10.82.0.2, 10.82.0.3 must stay off'),
  });
  const foreseen = JSON.parse((await recover('--dry-run', '--json')).stdout);
  expect(foreseen).toMatchObject({ version: 1, epoch: 2, lost: ['10.82.0.2', '10.82.0.3'] });
  await expectUndisturbed('recover', cluster, left, recovered);
  // h4 had no copy before, and was a worker. It has followed by itself.
  const status = await cluster.awaitHealthy('h4');
  expect(status.cluster.epoch).toBe(2);
  expect(status.nodes).toHaveLength(left.length);
  await bricksComplete('h4');
  await expectRoas(cluster, left, { first, added });
});

test('old servers that boot together start no Krill, stop serving, and say why', async () => {
  await Promise.all([lab.boot('h2'), lab.boot('h3')]);
  for (const host of ['h2', 'h3'] as const) {
    const serves = 'docker ps -q --filter name=krillmanager | wc -l';
    const isIdle = (text: string): boolean => text.trim() === '0';
    await eventually(() => lab.sh(host, serves), isIdle, 2 * minuteMs);
    const status = async () => (await lab.tryExec(host, ['krillmanager', 'status'])).stdout;
    await eventually(status, (text) => text.includes('the cluster removed this server'), minuteMs);
    await lab.sh(host, `test -s ${paths.publish}/rrdp/notification.xml`);
    // A supervisor reports there as soon as it starts Krill. A boot empties the directory.
    expect(await lab.sh(host, `ls ${paths.supervisor}`)).toBe('');
  }
  expect((await cluster.awaitHealthy('h1')).nodes).toHaveLength(left.length);
});

test('after replace-keys, an old server keeps serving with a fault, and may not start Krill', async () => {
  await lab.exec('h1', ['krillmanager', 'replace-keys', '--yes'], { timeoutMs: 10 * minuteMs });
  await cluster.awaitHealthy('h1');
  await cluster.trust('h1');
  // It forgets what it has heard, as if it had been off until now.
  await lab.exec('h2', ['krillmanager', '--slave=1', 'init']);
  const codes = async () => (await cluster.status('h2')).faults?.map(({ code }) => code) ?? [];
  await eventually(codes, (found) => found.includes('node-doubted'), 2 * minuteMs);
  await lab.sh('h2', `test -e ${paths.krillBlocked}`);
  await eventually(() => lab.sh('h2', 'curl -fs localhost:9655/ready'), Boolean, 2 * minuteMs);
});

test('two new servers make it four again', async () => {
  const lost: readonly LabHost[] = ['h2', 'h3'];
  for (const host of lost) {
    await lab.kill(host);
    await lab.wipe(host);
    await lab.boot(host);
    await cluster.prepareSlave(host);
    await lab.sh(
      host,
      `open-cluster-ports --peers=${[1, 2, 3, 4].map((at) => cluster.ip(`h${at}`))}`,
    );
  }
  await cluster.initWith([...lost, 'h4'], '--yes');
  await cluster.awaitHealthy('h1', 5 * minuteMs);
  await expectRoas(cluster, [...left, ...lost], { first, added });
});

// The simulated cluster has a recover that dies, too.
testIfFull('a recover that is killed in three of its steps can be run again', async () => {
  await bricksComplete('h1', 5 * minuteMs);
  await lab.kill('h2', 'h3', 'h4');
  await expectUndisturbed('recover, killed and again', cluster, ['h1'], async () => {
    for (const step of ['volume.removeBrick', 'cluster.renew', 'swarm.init']) {
      await killCommand(lab, 'h1', ['krillmanager', 'recover', '--yes', '--json'], inStep(step));
    }
    expect(await recover('--yes')).toMatchObject({ code: 0 });
  });
  expect((await cluster.awaitHealthy('h1')).cluster.epoch).toBe(3);
  await expectRoas(cluster, ['h1'], { first, added });
});
