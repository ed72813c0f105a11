import { execFileSync } from 'node:child_process';
import { rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { readKrillRefusal } from './supervisor-reports.ts';

const refusal = {
  because: 'the volume is away',
  todo: 'mount it',
  startOver: false,
  atMs: 100_000,
};
let directory: string;
const file = () => join(directory, 'refusal.json');
const read = (nowMs = 101_000) => readKrillRefusal(nowMs, directory);

beforeEach(() => {
  directory = temporaryDirectory();
});

test('a refusal of the supervisor is read while it lasts', async () => {
  expect(await read()).toBe(null);
  await writeFile(file(), JSON.stringify(refusal));
  expect(await read()).toEqual(refusal);
  expect(await read(200_000)).toBe(null);
  // The clock was set back since then.
  expect(await read(1000)).toBe(null);
});

test('a refusal has its code', async () => {
  await writeFile(file(), JSON.stringify({ ...refusal, code: 'volume-full' }));
  expect(await read()).toEqual({ ...refusal, code: 'volume-full' });
});

test.each([
  ['is cut off', '{"because":"x"'],
  ['has no time', JSON.stringify({ ...refusal, atMs: undefined })],
  ['has another shape', JSON.stringify({ ...refusal, todo: ['x'] })],
  ['is too long', JSON.stringify({ ...refusal, because: 'x'.repeat(5000) })],
])('what %s counts as nothing', async (_what, text) => {
  await writeFile(file(), text);
  expect(await read()).toBe(null);
});

test('links, pipes and control characters in the report do no harm', async () => {
  const elsewhere = join(directory, 'elsewhere');
  await writeFile(elsewhere, JSON.stringify(refusal));
  await symlink(elsewhere, file());
  expect(await read()).toBe(null);
  await rm(file());
  execFileSync('sh', ['-c', 'mkfifo "$0"', file()]);
  expect(await read()).toBe(null);
  await rm(file());
  await writeFile(file(), JSON.stringify({ ...refusal, todo: 'a\u001b[2Jb' }));
  expect((await read())?.todo).toBe('a [2Jb');
});
