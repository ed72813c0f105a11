import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { runInLanes } from './lanes.ts';
import { readSuites } from './suites.ts';

/** The needs of the suites that run at the same time, at each start of one. */
async function overlaps(cores: number) {
  const suites = readSuites();
  const running = new Set<(typeof suites)[number]>();
  const seen: string[] = [];
  await runInLanes(suites, cores, async (suite) => {
    running.add(suite);
    const kinds = [...running].map(({ needs }) => needs.findLast((need) => /hosts|vm/.test(need)));
    seen.push(
      kinds
        .map((kind) => kind ?? 'loopback')
        .toSorted()
        .join('+'),
    );
    await nextTurn();
    running.delete(suite);
  });
  expect(seen).toHaveLength(suites.length);
  return [...new Set(seen)].toSorted();
}

test('on two cores, hosts run beside a suite without hosts, and a VM runs alone', async () => {
  expect(await overlaps(2)).toEqual(['hosts', 'hosts+loopback', 'vm']);
});

test('with more cores, two suites with hosts run at once', async () => {
  expect(await overlaps(4)).toEqual(['hosts', 'hosts+hosts', 'hosts+loopback', 'vm']);
});
