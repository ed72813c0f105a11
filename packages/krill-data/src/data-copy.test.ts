import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readPreferringBrick } from './data-copy.ts';
import { put, root } from './testing/test-directory.ts';

const commands = (times: readonly (string | null)[]) =>
  Object.fromEntries(
    times.flatMap((time, number) => (time ? [[`cas/ca/command-${number}.json`, { time }]] : [])),
  );

async function readFrom(copyTimes: readonly (string | null)[], isCopyDamaged = false) {
  const [data, copy] = [join(root, 'volume'), join(root, 'brick')];
  await put('volume', commands(['a', 'b', 'c']));
  await put('brick', commands(copyTimes));
  return readPreferringBrick({ data, copy }, 'ca', async (directory) => {
    if (directory === data) return 'volume';
    if (isCopyDamaged) throw new Error('it is no JSON');
    return 'brick';
  });
}

test('a brick with the same commands is read', async () => {
  expect(await readFrom(['a', 'b', 'c'])).toBe('brick');
});

test.each([
  ['lacks the last command', ['a', 'b']],
  ['lacks an earlier command', ['a', null, 'c']],
  ['has a command that was never accepted', ['a', 'b', 'c', 'd']],
  ['has the history from before a restore', ['a', 'x', 'y']],
  ['lacks the CA', []],
])('the volume is read if the brick %s', async (_, times) => {
  expect(await readFrom(times)).toBe('volume');
});

test('the volume is read if the brick has a damaged file', async () => {
  expect(await readFrom(['a', 'b', 'c'], true)).toBe('volume');
});
