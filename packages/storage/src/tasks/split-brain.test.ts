import { expect, jest, test } from '@jest/globals';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { watchSplitBrain } from './split-brain.ts';

test.each([
  [{ health: 'healing', allRun: true }, ['copies-differ']],
  [{ health: 'healing', allRun: false }, []],
  [{ health: 'ok', allRun: true }, []],
] as const)(
  'a refused file is a fault only in a lasting heal of running bricks: %j',
  async (storage, codes) => {
    const brick = { removeWithoutGfid: async () => [], findSplitBrains: async () => ['a'] };
    const watch = tryTasks(watchSplitBrain, { brick });
    watch.changeStorage(storage);
    expect((await watch.after(0)).faults).toEqual([]);
    expect((await watch.after(15_000)).faults.map(({ code }) => code)).toEqual(codes);
  },
);

test('a file that is refused while a link fails is no split-brain', async () => {
  const brick = { removeWithoutGfid: async () => [], findSplitBrains: async () => ['a'] };
  const watch = tryTasks(watchSplitBrain, { brick });
  watch.changeStorage({ health: 'healing', allRun: true });
  watch.setDegraded(true);
  await watch.after(0);
  expect((await watch.after(15_000)).faults).toEqual([]);
});

test('the budget is not asked while there is nothing to delete', async () => {
  const brick = { removeWithoutGfid: async () => [], findSplitBrains: async () => ['a'] };
  const watch = tryTasks(watchSplitBrain, { brick });
  const permits = jest.spyOn(watch.actions, 'permits');
  watch.changeStorage({ health: 'healing', allRun: true });
  await watch.after(0);
  expect((await watch.after(15_000)).faults).toHaveLength(1);
  expect(permits).not.toHaveBeenCalled();
});

test('a file that is refused while the mount does not answer is no split-brain', async () => {
  const brick = { removeWithoutGfid: async () => [], findSplitBrains: async () => ['a'] };
  const watch = tryTasks(watchSplitBrain, { brick });
  watch.changeStorage({ health: 'healing', allRun: true });
  for (const ms of [0, 15_000]) await watch.after(ms, { mount: { answering: false } });
  expect(watch.faults).toEqual([]);
});
