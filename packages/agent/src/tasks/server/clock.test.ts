import { expect, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkClock } from './clock.ts';

test('the time service is awaited after a boot only, and is asked again at a jump', async () => {
  const time = { upMs: 0, offsetMs: 0, hasService: false, isSynchronised: false };
  let told = '';
  const tried = tryTasks(checkClock, {
    monotonicMs: () => time.upMs,
    clock: { now: () => time.upMs + time.offsetMs },
    local: {
      write: async (_, text) => {
        told = JSON.parse(String(text)).state;
      },
    },
    server: { readTimeSync: async () => time },
  });
  const at = async (seconds: number, change: Partial<typeof time>) => {
    Object.assign(time, { upMs: seconds * 1000, ...change });
    await tried.poll();
    return told;
  };
  expect(await at(10, {})).toBe('unmanaged');
  expect(await at(20, { hasService: true })).toBe('awaited');
  expect(await at(180, {})).toBe('unsynchronised');
  expect(tried.notes).toHaveLength(1);
  expect(await at(240, { isSynchronised: true })).toBe('synchronised');
  expect(await at(241, { isSynchronised: false, offsetMs: -hourMs })).toBe('unsynchronised');
});
