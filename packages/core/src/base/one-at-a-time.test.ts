import { expect, test } from '@jest/globals';
import { oneAtATime } from './one-at-a-time.ts';

test('a job starts after the one before, whose failure only its own caller gets', async () => {
  const enqueue = oneAtATime();
  const calls: string[] = [];
  const first = enqueue(async () => {
    calls.push('first starts');
    await Promise.resolve();
    calls.push('first fails');
    throw new Error('the disk is full');
  });
  const second = enqueue(async () => calls.push('second starts'));
  await expect(first).rejects.toThrow('the disk is full');
  await expect(second).resolves.toBe(3);
  expect(calls).toEqual(['first starts', 'first fails', 'second starts']);
});
