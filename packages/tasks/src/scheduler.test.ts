import { expect, test } from '@jest/globals';
import { allRoles, dayMs, hourMs, minuteMs } from '@krillmanager/core';
import { backOff, type Task } from './task.ts';
import { problemIn } from './testing/problem-in.ts';
import { tryTasks } from './testing/try-tasks.ts';

/** A task that runs every minute. @returns also the seconds at which it has run */
function scheduled(change: Partial<Task> = {}) {
  const ranAt: number[] = [];
  const wall = { aheadMs: 0 };
  let ms = 0;
  const task: Task = {
    ...{ name: 'example', everyMs: minuteMs },
    ...change,
    run: (view) => {
      ranAt.push(ms / 1000);
      return change.run?.(view) ?? Promise.resolve({ notes: ['seen'] });
    },
  };
  const clock = { now: () => dayMs + ms + wall.aheadMs };
  const tried = tryTasks(() => task, { clock, monotonicMs: () => ms });
  const pass = async (seconds: number, view: object = {}) => {
    for (const end = ms + seconds * 1000; ms < end; ms += 10_000) {
      void tried.poll(view);
      await new Promise(setImmediate);
    }
    return ranAt;
  };
  return { tried, pass, wall };
}

const fail = (): never => {
  throw new Error('no answer');
};

test.each([100 * dayMs, -2 * hourMs])(
  'a clock that jumps by %d ms changes no interval',
  async (aheadMs) => {
    const { pass, wall } = scheduled();
    await pass(30);
    wall.aheadMs = aheadMs;
    expect(await pass(100)).toEqual([0, 60, 120]);
  },
);

test.each<[string, Partial<Task>, object, number]>([
  ['without roles, on a mirror', {}, { role: 'mirror' }, 0],
  ['of the leader, on another node', { runsOn: 'leader' }, {}, 0],
  ['of the leader, on the leader', { runsOn: 'leader' }, { swarm: { leader: true } }, 1],
  ['of the leader, on a mirror', { runsOn: 'leader', roles: allRoles }, { role: 'mirror' }, 1],
])('a task %s', async (_, change, view, runs) => {
  expect(await scheduled(change).pass(10, view)).toHaveLength(runs);
});

test('a former leader drops its findings, and a new one does not wait for the interval', async () => {
  const { tried, pass } = scheduled({ runsOn: 'leader', everyMs: hourMs });
  await pass(10, { swarm: { leader: true } });
  await pass(10);
  expect(tried.notes).toEqual([]);
  await pass(10, { swarm: { leader: true } });
  expect(tried.notes).toEqual(['seen']);
});

test.each(['run', 'isNeeded', 'dependsOn', 'everyMs'])(
  'errors of %s are logged once, and are a fault after two minutes',
  async (part) => {
    const { tried, pass } = scheduled({ [part]: fail });
    await pass(120);
    expect(tried.faults).toEqual([]);
    await pass(10);
    expect(problemIn(tried)).toMatch(/task "example" keeps failing: no answer.*\[task-fails\]$/);
    expect(tried.log).toEqual(['task example: no answer']);
  },
);

test('an error in the explanation of an error does not end the agent', async () => {
  const { tried } = scheduled({ run: fail, explain: fail });
  await tried.poll();
  expect(tried.log).toHaveLength(2);
});

test('failures back off, hide no earlier finding, and end with a success', async () => {
  let runs = 0;
  const run = async () => (++runs % 5 === 1 ? { notes: [`run ${runs}`] } : fail());
  const { tried, pass } = scheduled({ run, retryMs: backOff(20_000, 80_000) });
  expect(await pass(210)).toEqual([0, 60, 80, 120, 200]);
  expect(tried).toMatchObject({ notes: ['run 1'], faults: [{ code: 'task-fails' }] });
  expect(tried.metrics()[0]?.samples).toEqual([[{ task: 'example' }, dayMs / 1000]]);
  await pass(80);
  expect(tried).toMatchObject({ notes: ['run 6'], faults: [] });
});

test.each([
  [{}, 300],
  [{ timeoutMs: minuteMs }, 60],
])(
  'a task with %j that hangs for over %d s is a fault, and is not restarted',
  async (limit, seconds) => {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const { tried, pass } = scheduled({ ...limit, run: () => promise });
    await pass(seconds);
    expect(tried.faults).toEqual([]);
    await pass(10);
    expect(tried.faults).toMatchObject([{ code: 'task-hangs' }]);
    expect(await pass(600)).toEqual([0]);
    resolve(undefined);
    await pass(10);
    expect(tried.faults).toEqual([]);
  },
);

test.each([
  ['20 s ago', -20_000, 40],
  ['in the future', dayMs, 0],
])('a new agent finds a stored success %s', async (_, aheadMs, second) => {
  expect(await scheduled({ doneAtMs: () => dayMs + aheadMs }).pass(60)).toEqual([second]);
});
