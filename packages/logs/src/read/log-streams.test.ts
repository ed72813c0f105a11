import { expect, test } from '@jest/globals';
import { keepLast, lastOf } from './log-streams.ts';

async function* log() {
  yield [1, 2, 3];
  yield [4];
  yield [5, 6];
}

async function all(read: AsyncIterable<readonly number[]>): Promise<readonly number[]> {
  const found: number[] = [];
  for await (const some of read) found.push(...some);
  return found;
}

test.each([
  [0, []],
  [1, [6]],
  [2, [5, 6]],
  [4, [3, 4, 5, 6]],
  [9, [1, 2, 3, 4, 5, 6]],
])('the last %s', async (count, expected) => {
  expect(await all(lastOf(log, count))).toEqual(expected);
  expect(await all(keepLast(log(), count))).toEqual(expected);
});
