import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { minuteMs, paths } from '@krillmanager/core';
import { eventually, waitUntil } from '@krillmanager/testkit/until';
import { startCallers } from '../drill/clients/callers.ts';
import type { Happening } from '../drill/history.ts';
import { Cluster } from '../harness/cluster.ts';
import { smallTestbed } from '../harness/small-testbed.ts';

const place = { dir: '/var/tmp/krillmanager-lab-arbiter', net: '10.43.0', net6: 'fd43::' };
const cluster = new Cluster(place);
const { lab } = cluster;
const [current, behind, arbiter] = ['h1', 'h2', 'h3'] as const;
const path = 'krill/data/cas/benchmark-0/command-1.json';
const inBrick = `${paths.brick}/${path}`;
/** Their heal outlasts the boot of a node. */
const missedFiles = 2500;

jest.setTimeout(12 * minuteMs);

beforeAll(async () => {
  const storage = `storage: { arbiter: ${cluster.ip(arbiter)} }\n`;
  await cluster.form([current, behind, arbiter], `${smallTestbed.configuration}${storage}`);
  await cluster.awaitWhole();
});
afterAll(() => lab.down());

test("the arbiter's brick has no content, and a backup on that node has it", async () => {
  expect(await lab.sh(arbiter, `cat ${inBrick}`)).toBe('');
  await lab.sh(arbiter, 'krillmanager backup /root/backup.tgz');
  expect(await lab.sh(arbiter, `tar -xzOf /root/backup.tgz volume/${path}`)).toBe(
    await lab.sh(current, `cat ${inBrick}`),
  );
});

test('compare-copies finds bit rot, and blames neither brick with data', async () => {
  // It stays valid JSON. Otherwise its content would show which brick is wrong.
  await lab.sh(behind, `cp ${inBrick} /root/intact; printf ' ' >>${inBrick}`);
  const report = await lab.sh(arbiter, 'krillmanager compare-copies --dry-run --json || true');
  await lab.sh(behind, `cat /root/intact >${inBrick}; sync ${inBrick}`);
  expect(JSON.parse(report).differing).toEqual([{ path, node: null }]);
});

async function expectWritersServed(): Promise<void> {
  const calls: Happening[] = [];
  const stop = await startCallers(cluster, [current, arbiter], {
    record: (call) => calls.push(call),
  });
  await waitUntil(() => calls.length >= 8).finally(stop);
  expect(calls.filter((call) => 'error' in call)).toEqual([]);
}

test('one brick with data and the arbiter take changes', async () => {
  await lab.kill(behind);
  await eventually(() => cluster.krillc(current, 'list'), Boolean, 3 * minuteMs);
  await expectWritersServed();
});

test('the only current data is not shut out when its disk stalls during a heal', async () => {
  const fill = `mkdir ${paths.volume}/missed; seq ${missedFiles} | split -l 1 -a 3 - ${paths.volume}/missed/`;
  await lab.sh(current, fill, { timeoutMs: 5 * minuteMs });
  await lab.boot(behind);
  await eventually(
    () => cluster.status(arbiter),
    ({ nodes }) => nodes.every(({ swarm }) => swarm === 'manager'),
    2 * minuteMs,
  );
  await eventually(() => lab.sh(behind, 'pgrep -x glusterfsd'), Boolean, minuteMs);

  await lab.sh(current, 'fsfreeze --freeze /srv');
  try {
    await sleep(20_000);
    const healedFiles = await lab.sh(behind, `find ${paths.brick}/missed -type f ! -empty | wc -l`);
    expect(Number(healedFiles)).toBeLessThan(missedFiles);
    // Any other reason, such as an agent that still starts, would prove nothing.
    const reason = `nothing is shut out: the brick on ${cluster.ip(behind)} is not healed`;
    await eventually(
      async () => (await cluster.status(arbiter)).faults ?? [],
      (faults) => faults.some(({ what }) => what.includes(reason)),
      minuteMs,
    );
  } finally {
    await lab.sh(current, 'fsfreeze --unfreeze /srv');
  }

  await sleep(10_000);
  await expectWritersServed();
  // It fails until the disk's strain has decayed, because that node does not read its log before.
  const events = await eventually(() => lab.sh(arbiter, 'krillmanager events'), Boolean, minuteMs);
  expect(events).not.toMatch(/action +shut-out/);
});
