import { beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { eventually } from '@krillmanager/testkit/until';
import { clusterToUpgrade } from '../upgrade/upgraded-cluster.ts';
import { startCustomer } from './customer.ts';
import { outside, watchWriters } from './watch-writers.ts';

jest.setTimeout(20 * minuteMs);

const place = { dir: '/var/tmp/krillmanager-lab-writers', net: '10.45.0', net6: 'fd45::' };
const { cluster, give } = clusterToUpgrade(place);
const { lab } = cluster;
const { run, krillHost, pidsOf, awaitEvent, withoutFailedCalls } = watchWriters(cluster);

let customer: Awaited<ReturnType<typeof startCustomer>>;
beforeAll(async () => {
  await lab.up(4);
  customer = await startCustomer(cluster, outside);
});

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

test('events give the reason of these exits', async () => {
  await awaitEvent('Krill has exited: Docker has stopped its container');
});
