import { expect, test } from '@jest/globals';
import { dayMs, fault, hourMs, minuteMs, parseIp } from '@krillmanager/core';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { recordComparison } from '../compare/comparison-record.ts';
import { compareBricksJob } from '../jobs.ts';
import { comparisonTasks } from './comparison.ts';

function keeperOf(result = {}) {
  const files = new Map();
  const local = {
    read: async (path: string) => files.get(path) ?? null,
    write: async (path: string, text: string) => void files.set(path, text),
  } as never;
  let now = dayMs;
  const comparedAfter: number[] = [];
  const compare = async () => {
    comparedAfter.push(now - dayMs);
    await recordComparison(local, { atMs: now, ...result });
    return { files: 1, repaired: [], differing: [] };
  };
  let polls = false;
  const keeper = tryTasks(comparisonTasks, {
    local,
    clock: { now: () => now },
    jobs: jobDoes(compareBricksJob, compare),
    brick: { report: async () => null },
    isChosen: () => polls,
  });
  keeper.changeStorage({ replicaCount: 3, allRun: true });
  const pass = async (ms: number, isChosen: boolean, stepMs = minuteMs) => {
    polls = isChosen;
    for (const end = now + ms; now < end; now += stepMs) await keeper.poll();
  };
  return { keeper, comparedAfter, pass, local };
}

test('no comparison is tried, and none fails, while a brick is absent', async () => {
  const { keeper, comparedAfter, pass } = keeperOf();
  keeper.changeStorage({ allRun: false });
  await pass(14 * dayMs, true, hourMs);
  expect(comparedAfter).toEqual([]);
});

test.each([
  [true, [dayMs, 2 * dayMs]],
  [false, []],
])('only the chosen agent compares the bricks, once a day (chosen: %s)', async (isChosen, at) => {
  const { comparedAfter, pass } = keeperOf();
  await pass(2.5 * dayMs, isChosen);
  expect(comparedAfter).toEqual(at);
});

test('a revert is compared at once, even if its heal ends between two looks', async () => {
  const { keeper, comparedAfter, pass, local } = keeperOf();
  keeper.changeStorage({ bricks: { healPending: 0 } as never });
  await pass(dayMs + hourMs, true);
  await recordComparison(local, { atMs: 0, awaitsHeal: true });
  await pass(10 * minuteMs, true);
  expect(comparedAfter).toHaveLength(2);
});

test.each([
  ['volume-file-stale', [0, 30, 90, 210, 450, 930, 1890]],
  ['backup-fails', [15, 45, 105, 225, 465, 945, 1905]],
] as const)(
  '%s lets any agent compare soon, and then less and less often',
  async (code, seconds) => {
    const { keeper, comparedAfter, pass } = keeperOf();
    keeper.ports.state.nodeFaults = [fault(code, '', '')];
    await pass(hourMs, false, 5000);
    expect(comparedAfter.map((ms) => ms / 1000)).toEqual(seconds);
  },
);

test.each([
  [['backup-fails'], 2],
  [['backup-fails', 'copies-differ'], 48],
] as const)('%j that last lead to %i comparisons in two days', async (codes, times) => {
  const { keeper, comparedAfter, pass } = keeperOf();
  keeper.ports.state.nodeFaults = codes.map((code) => fault(code, '', ''));
  await pass(4 * dayMs, false, 10 * minuteMs);
  expect(comparedAfter.filter((ms) => ms >= 2 * dayMs)).toHaveLength(times);
});

test('a repaired file is a note, and one without a majority is a fault', async () => {
  const mended = [{ node: parseIp('10.55.0.2'), path: 'a' }];
  const { keeper, pass } = keeperOf({ mended, differing: ['krill/data/b'] });
  await pass(dayMs + 2 * minuteMs, true);
  expect(keeper.notes.join()).toContain('one file of the brick on 10.55.0.2');
  expect(keeper.faults).toMatchObject([
    { code: 'copies-differ', what: expect.stringContaining('krill/data/b') },
  ]);
});

test('the bricks are compared in a pause, too', async () => {
  const { keeper, comparedAfter, pass } = keeperOf();
  keeper.actions.isPaused = true;
  await pass(1.5 * dayMs, true, hourMs);
  expect(comparedAfter).toEqual([dayMs]);
});
