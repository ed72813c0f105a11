import { beforeEach, expect, test } from '@jest/globals';
import { onVolume, rootOnly } from '@krillmanager/core';
import { confinedFiles } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { cachedReads } from './cached-reads.ts';

const path = 'config/settings.json';
const access = { ...rootOnly, uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
let nowMs: number;
let changedAtMs: number | null;
let isDown: boolean;
let volume: ReturnType<typeof confinedFiles>;
let cache: ReturnType<typeof cachedReads>;

/** The cache has "old", and another node has written "new" since. */
beforeEach(async () => {
  [nowMs, changedAtMs, isDown] = [10_000, 0, false];
  volume = confinedFiles(temporaryDirectory());
  const read = (file: string) => (isDown ? Promise.reject(new Error('down')) : volume.read(file));
  const changedAt = (directory: string) => (directory === 'config' ? changedAtMs : 0);
  cache = cachedReads({ ...volume, read }, changedAt, () => nowMs);
  await volume.write(path, 'old', access);
  await cache.files.read(path);
  await volume.write(path, 'new', access);
  nowMs += 10_000;
});

test('a file is not read again while its directory rests', async () => {
  expect(await cache.files.read(path)).toBe('old');
});

test.each<[string, () => unknown]>([
  ['its directory has changed', () => (changedAtMs = nowMs)],
  [
    'it was read just after a change, perhaps from a cache of the mount',
    () => (changedAtMs = 8000),
  ],
  ['changes are not known', () => (changedAtMs = null)],
  ['two minutes have passed', () => (nowMs += 110_000)],
  ['somebody asks for the present state', () => cache.forget()],
  ['this process has written it', () => cache.files.write(path, 'new', access)],
  ['this process has removed anything', () => cache.files.remove('other')],
])('it is read again if %s', async (_, happen) => {
  await happen();
  expect(await cache.files.read(path)).toBe('new');
});

test("the cluster's record shows at once that the volume fails, and then all reads do", async () => {
  await cache.files.read(onVolume.cluster);
  isDown = true;
  await expect(cache.files.read(onVolume.cluster)).rejects.toThrow('down');
  await expect(cache.files.read(path)).rejects.toThrow('down');
});

test('a listing follows the changes of the listed directory', async () => {
  await cache.files.list('config');
  await volume.remove(path);
  expect(await cache.files.list('config')).toEqual(['settings.json']);
  changedAtMs = nowMs;
  expect(await cache.files.list('config')).toEqual([]);
});
