import { beforeAll, expect, jest, test } from '@jest/globals';
import { mebibyte, minuteMs } from '@krillmanager/core';
import type { LabHost } from '@krillmanager/testkit/lab';
import { eventually } from '@krillmanager/testkit/until';
import { startCallers } from '../drill/callers.ts';
import type { Happening } from '../drill/history.ts';
import { clusterToUpgrade } from '../upgrade/upgraded-cluster.ts';
import { startCustomer } from './customer.ts';
import { floods, sendFlood } from './floods.ts';

jest.setTimeout(20 * minuteMs);

const place = { dir: '/var/tmp/krillmanager-lab-writers', net: '10.45.0', net6: 'fd45::' };
const { cluster, give } = clusterToUpgrade(place);
const { lab } = cluster;
const nodes: readonly LabHost[] = ['h1', 'h2', 'h3'];
const outside: LabHost = 'h4';

let customer: Awaited<ReturnType<typeof startCustomer>>;
beforeAll(async () => {
  await lab.up(4);
  customer = await startCustomer(cluster, outside);
});

const run = (line: string) => lab.sh('h1', line, { timeoutMs: 15 * minuteMs });
const krillHost = async () => cluster.hostOf((await cluster.awaitHealthy()).krill.node ?? '');
const pidsOf = (names: string) =>
  Promise.all(nodes.map((node) => lab.sh(node, `pgrep -x '${names}' || true`)));
const awaitEvent = (text: string) =>
  eventually(
    () => run('krillmanager events'),
    (events) => events.includes(text),
    2 * minuteMs,
  );

/** Publishers and clients of the API call through all nodes meanwhile. */
async function withoutFailedCalls<T>(work: () => Promise<T>): Promise<T> {
  const calls: Happening[] = [];
  const stop = await startCallers(cluster, nodes, { record: (call) => calls.push(call) });
  const result = await work().finally(stop);
  expect(calls).not.toEqual([]);
  expect(calls.filter((call) => 'error' in call)).toEqual([]);
  return result;
}

test.each(Object.entries(floods))(
  'a flood of %s is refused, and others go on',
  async (_name, flood) => {
    const pids = await pidsOf('krill|nginx');
    const statuses = await withoutFailedCalls(() => sendFlood(cluster, outside, nodes, flood));
    expect(statuses).toContain(503);
    expect(await pidsOf('krill|nginx')).toEqual(pids);
  },
);

test.each(['', "-H 'Transfer-Encoding: chunked'"])(
  'one largest message reaches Krill through each node %s',
  async (header) => {
    const pids = await pidsOf('krill|nginx');
    const largest = {
      path: 'rfc8181/testbed',
      bytes: 127.9 * mebibyte,
      uploads: 1,
      curl: `--http1.1 ${header}`,
    };
    expect(await sendFlood(cluster, outside, nodes, largest)).toEqual([400, 400, 400]);
    expect(await pidsOf('krill|nginx')).toEqual(pids);
  },
);

test.each([
  ['restart krill', async () => 'krillmanager --yes restart krill'],
  [
    'drain',
    async () =>
      `for verb in drain undrain; do krillmanager --yes $verb ${cluster.ip(await krillHost())}; done`,
  ],
  [
    'init with new settings',
    async () =>
      'echo "limits: { krillMiB: 2100 }" >>/etc/krillmanager/krillmanager.yaml; krillmanager --yes init',
  ],
  ['upgrade', () => give('99.1.0').then(() => 'krillmanager upgrade /root/new.tar.gz')],
])(
  '%s fails no exchange of a plain Krill, and rpki-client gets its ROAs',
  async (_name, prepare) => {
    const [line, pids] = [await prepare(), await pidsOf('krill')];
    expect(await withoutFailedCalls(() => customer.exchangeDuring(() => run(line)))).toEqual([]);
    expect(await pidsOf('krill')).not.toEqual(pids);
    // After a failed exchange, that Krill would wait five minutes.
    await eventually(
      () => cluster.vrpsOn('h2'),
      (vrps) => customer.vrps.every((vrp) => vrps.includes(vrp)),
      2 * minuteMs,
    );
  },
);

test('events give the reason of each exit', async () => {
  await awaitEvent('Krill has exited: Docker has stopped its container');
  const container = '$(docker ps -q --filter "name=krillmanager-krill[.]")';
  await lab.sh(await krillHost(), `docker update --memory 300m --memory-swap 300m ${container}`);
  const tooMuch = { path: 'rfc8181/testbed', bytes: 127 * mebibyte, uploads: 1, curl: '' };
  expect(await sendFlood(cluster, outside, nodes, tooMuch)).toContain(502);
  await awaitEvent('Krill has exited: the kernel killed it for lack of memory');
  await lab.sh(await krillHost(), `docker kill ${container}`);
  await awaitEvent('Krill has exited: its supervisor or its container was killed');
});
