import { expect, test } from '@jest/globals';
import type { BrickCounts } from '@krillmanager/tasks';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { keepHealing } from './healing.ts';

const pending = (healPending: number | null, online = 3) => ({ count: 3, online, healPending });

/** Looks four times a minute. */
async function after(minutes: number, copiesAt: (poll: number) => BrickCounts | null) {
  let [poll, starts] = [0, 0];
  const startHealing = async () => ++starts === 1;
  const keeper = tryTasks(keepHealing, { pool: { startHealing } });
  for (; poll <= minutes * 4; poll += 1) {
    keeper.changeStorage({ bricks: copiesAt(poll) });
    await keeper.after(15_000);
  }
  return { starts, told: keeper.faults.map(({ code }) => code) };
}

test('the daemons are looked after only while running copies have to heal', async () => {
  expect((await after(1, () => pending(4))).starts).toBe(5);
  for (const copies of [pending(0), pending(4, 2), null]) {
    expect(await after(20, () => copies)).toEqual({ starts: 0, told: [] });
  }
});

test('a heal that stands still is named after 15 minutes', async () => {
  expect((await after(14, () => pending(2))).told).toEqual([]);
  expect((await after(15, () => pending(2))).told).toEqual(['copies-not-healing']);
});

test.each<[string, (poll: number) => BrickCounts | null, number]>([
  ['writes come and go', (poll) => pending(poll % 3 === 1 ? 5 : 2), 1],
  ['a question fails now and then', (poll) => (poll % 5 === 4 ? null : pending(2)), 1],
  ['the number is never known', () => pending(null), 1],
  ['it is slow', (poll) => pending(1000 - poll), 0],
  ['it ends', (poll) => pending(poll < 80 ? 2 : 0), 0],
  ['it goes on at last', (poll) => pending(poll < 70 ? 100 : 170 - poll), 0],
  ['another agent takes over', (poll) => (poll < 70 ? pending(2) : null), 0],
])('after 20 minutes of a heal, if %s', async (_, copiesAt, faults) => {
  expect((await after(20, copiesAt)).told).toHaveLength(faults);
});
