import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { Cluster } from '../harness/cluster.ts';
import { withJoinSecret } from '../harness/join-secret.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-degraded',
  net: '10.50.0',
  net6: 'fd50::',
});
const { lab } = cluster;
let healthy: LabHost;
let faulty: LabHost;

jest.setTimeout(12 * minuteMs);

const command = (line: string) =>
  lab.sh('h1', `krillmanager ${line}`, { timeoutMs: 10 * minuteMs });
const faults = async () => JSON.stringify((await cluster.status('h1')).faults);
const awaitFault = (pattern: RegExp) =>
  eventually(faults, (text) => pattern.test(text), 3 * minuteMs);

async function publishRoa(asn: number): Promise<void> {
  await cluster.krillc('h1', 'roas', 'update', '--ca=benchmark-0', `--add=10.0.0.0/24 => ${asn}`);
  await eventually(
    () => cluster.vrpsOn('h1'),
    (vrps) => vrps.join().includes(`AS${asn}`),
    2 * minuteMs,
  );
}

beforeAll(async () => {
  const { krill } = await cluster.form(['h1', 'h2', 'h3'], smallTestbed.configuration);
  [healthy, faulty] = krill.node === cluster.ip('h3') ? ['h3', 'h2'] : ['h2', 'h3'];
  await cluster.awaitWhole();
}, 20 * minuteMs);
afterAll(() => lab.down());

test('a starved node is shut out, and undrain readmits it after its repair', async () => {
  await lab.starve(faulty, 3);
  await awaitFault(/has shut out/);
  await publishRoa(65_001);
  await lab.starve(faulty, 100);
  await awaitFault(/still shut out/);
  await command(`undrain ${cluster.ip(faulty)}`);
  expect(await faults()).not.toContain('shut out');
  await cluster.awaitWhole();
});

test('a stalled node can be drained, and no other one', async () => {
  await lab.sh(faulty, 'fsfreeze --freeze /srv');
  await awaitFault(/disk-stalls.*has shut out/);
  await publishRoa(65_002);
  await expect(command(`drain ${cluster.ip(healthy)}`)).rejects.toThrow('the cluster relies on');
  expect(await command(`drain ${cluster.ip(faulty)}`)).toContain('you may switch it off now');
  const ready = `curl -s -w '%{http_code}' http://${cluster.ip(faulty)}:9655/ready`;
  expect(await lab.sh(healthy, ready)).toMatch(/drained.*503$/s);
});

test('it stays out without its agent, also after undrain and the restart of a healthy agent', async () => {
  await lab.sh(faulty, 'systemctl kill --signal=KILL krillmanager-agent');
  await command(`undrain ${cluster.ip(faulty)}`);
  await lab.sh(healthy, 'systemctl restart krillmanager-agent');
  await publishRoa(65_003);
  await awaitFault(/disk-stalls.*stopped reporting.*has shut out/);
});

test('init admits a new server at its address', async () => {
  await lab.sh(faulty, 'fsfreeze --unfreeze /srv');
  await lab.kill(faulty);
  await lab.wipe(faulty);
  await lab.boot(faulty);
  await cluster.prepareSlave(faulty);
  expect(await command(`init --yes ${withJoinSecret} 2>&1`)).toContain('end the shut-out');
  await cluster.awaitWhole();
  expect(await command('events')).toMatch(/shut-out: the disk of.*krillmanager drain.*readmit: /s);
});
