import { expect, test } from '@jest/globals';
import { hourMs, type Ip, minuteMs } from '@krillmanager/core';
import { h1, h2 } from '@krillmanager/tasks/testing/settled-view';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { repairSurvivorsJob } from '../jobs.ts';
import type { SurvivorResult } from '../survivors/repair-survivors.ts';
import { keepSurvivorsEqual } from './survivors.ts';

const equal: SurvivorResult = {
  repaired: [],
  due: [],
  doubts: [],
  holdings: [],
  losesChanges: false,
  isSettled: true,
};

function watchSurvivors(result: Partial<SurvivorResult> = {}) {
  const calls: string[] = [];
  const state = { running: [h1, h2], runMs: 0 };
  const watch = tryTasks(keepSurvivorsEqual, {
    jobs: jobDoes(repairSurvivorsJob, async ({ mayRepair }) => {
      calls.push(mayRepair ? 'repair' : 'compare');
      watch.time.nowMs += state.runMs;
      return { ...equal, ...result };
    }),
    reverts: { check: async () => void calls.push('stamps') },
    survivors: {
      find: async () => ({
        running: new Map(state.running.map((node) => [node, node])),
        absent: new Map(
          [h1, h2, '10.0.0.3' as Ip]
            .filter((node) => !state.running.includes(node))
            .map((node) => [node, node]),
        ),
      }),
    },
  });
  watch.changeStorage({ health: 'healing', allRun: false });
  const settle = async () => {
    await watch.after(10_000);
    await watch.after(10_000);
    return watch.after(20_000);
  };
  return { watch, calls, state, settle };
}

test('the survivors are compared after the stamps, and then every hour', async () => {
  const { watch, calls, settle } = watchSurvivors();
  await settle();
  await watch.after(30 * minuteMs);
  expect(calls).toEqual(['stamps', 'repair']);
  await watch.after(hourMs);
  expect(calls).toHaveLength(4);
});

test('they are compared again when the quorum is back, and not without it', async () => {
  const { calls, state, settle } = watchSurvivors();
  await settle();
  state.running = [h2];
  await settle();
  expect(calls).toHaveLength(2);
  state.running = [h1, h2];
  await settle();
  expect(calls).toHaveLength(4);
});

test('a doubt is a fault with the file, the cause, what each brick has, and a command', async () => {
  const doubts = [{ path: 'krill/a', cause: 'each-lacks-changes' }] as const;
  const holdings = [
    { node: h1, isUnblamed: false, fileCount: 2, newest: { path: 'krill/b', modifiedMs: 0 } },
    { node: h2, isUnblamed: true, fileCount: 0, newest: null },
  ];
  const { faults } = await watchSurvivors({ doubts, holdings }).settle();
  expect(faults).toEqual([
    {
      code: 'survivors-differ',
      what: expect.stringContaining(
        `such as krill/a: each of them has missed changes that another has. ${h1} has 2 files that another brick lacks, most recently krill/b of 1970-01-01T00:00:00.000Z. ${h2} has no file that another brick lacks, and has missed no change`,
      ),
      todo: expect.stringContaining('"krillmanager compare-copies --from ADDRESS"'),
    },
  ]);
});

test('a lasting doubt about large bricks takes a small share of the time', async () => {
  const doubts = [{ path: 'krill/a', cause: 'corrupt' }] as const;
  const { watch, calls, state, settle } = watchSurvivors({ doubts });
  state.runMs = 30_000;
  await settle();
  await watch.after(8 * minuteMs);
  expect(calls).toHaveLength(2);
  await watch.after(2 * minuteMs);
  expect(calls).toHaveLength(4);
});

test('during a pause it only compares, and reports what waits', async () => {
  const { watch, calls, settle } = watchSurvivors({ due: [{ node: h1, path: 'krill/a' }] });
  Object.assign(watch.actions, { permits: () => false });
  const { faults } = await settle();
  expect(calls).toEqual(['stamps', 'compare']);
  expect(faults[0]?.todo).toContain('krillmanager resume');
});
