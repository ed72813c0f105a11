import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { mebibyte, minuteMs } from '@krillmanager/core';
import { Cluster } from '../harness/cluster.ts';
import { floods, sendFlood } from './floods.ts';
import { nodes, outside, watchWriters } from './watch-writers.ts';

jest.setTimeout(15 * minuteMs);

const cluster = new Cluster({
  dir: '/var/tmp/krillmanager-lab-floods',
  net: '10.44.0',
  net6: 'fd44::',
});
const { lab } = cluster;
const { krillHost, pidsOf, awaitEvent, withoutFailedCalls } = watchWriters(cluster);

beforeAll(async () => {
  await cluster.form(nodes);
  await lab.up(4);
});
afterAll(() => lab.down());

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

test('events give the reason of a kill', async () => {
  const container = '$(docker ps -q --filter "name=krillmanager-krill[.]")';
  // This kill comes first: after the floods, Krill may use more memory than the limit below.
  await lab.sh(await krillHost(), `docker kill ${container}`);
  await awaitEvent('Krill has exited: its supervisor or its container was killed');
  await lab.sh(await krillHost(), `docker update --memory 300m --memory-swap 300m ${container}`);
  const tooMuch = { path: 'rfc8181/testbed', bytes: 127 * mebibyte, uploads: 1, curl: '' };
  expect(await sendFlood(cluster, outside, nodes, tooMuch)).toContain(502);
  await awaitEvent('Krill has exited: the kernel killed it for lack of memory');
});
