import { expect, test } from '@jest/globals';
import { dayMs, hourMs, minuteMs, type NodeStatus, parseIp } from '@krillmanager/core';
import { comparisonKeeper, recordComparison } from './comparison-keeper.ts';

function keeperOf(result = {}) {
  const files = new Map();
  const local = {
    read: async (path: string) => files.get(path) ?? null,
    write: async (path: string, text: string) => void files.set(path, text),
  } as never;
  let now = dayMs;
  const comparedAfter: number[] = [];
  const compareCopies = async () => {
    comparedAfter.push(now - dayMs);
    await recordComparison(local, { atMs: now, ...result });
  };
  const keeper = comparisonKeeper({ local, clock: { now: () => now }, compareCopies });
  const pass = async (ms: number, isChosen: boolean, stepMs = minuteMs) => {
    for (const end = now + ms; now < end; now += stepMs) await keeper.look(isChosen);
  };
  return { keeper, comparedAfter, pass };
}

test.each([
  [true, [dayMs, 2 * dayMs]],
  [false, []],
])('only the chosen agent compares the copies, once a day (chosen: %s)', async (isChosen, at) => {
  const { comparedAfter, pass } = keeperOf();
  await pass(2.5 * dayMs, isChosen);
  expect(comparedAfter).toEqual(at);
});

test('a symptom lets any agent compare soon, and then less and less often', async () => {
  const { keeper, comparedAfter, pass } = keeperOf();
  keeper.learn({ faults: [{ code: 'volume-file-stale' }] } as unknown as NodeStatus);
  await pass(hourMs, false, 5000);
  expect(comparedAfter.map((ms) => ms / 1000)).toEqual([15, 45, 90, 180, 360, 720, 1440, 2880]);
});

test('a mended file is a note, and one without a majority is a fault', async () => {
  const mended = [{ node: parseIp('10.55.0.2'), path: 'a' }];
  const { keeper, pass } = keeperOf({ mended, differing: ['krill/data/b'] });
  await pass(dayMs + minuteMs, true);
  expect(keeper.note).toContain('one file of the copy on 10.55.0.2');
  expect(keeper.faults).toMatchObject([
    { code: 'copies-differ', what: expect.stringContaining('krill/data/b') },
  ]);
});
