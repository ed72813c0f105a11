import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { hintedSource } from './hinted-source.ts';

let hintFile: string;
let nowMs: number;
/** What the mount shows. Null makes it fail. */
let shownStamp: string | null;
let source: ReturnType<typeof hintedSource>;

const stampAfter = (ms: number): Promise<string> => {
  nowMs += ms;
  return source.stamp('notification.xml');
};

/** The hint has stood still at 7 for some time. */
beforeEach(async () => {
  [hintFile, nowMs, shownStamp] = [join(temporaryDirectory(), 'hint'), 0, 'a'];
  writeFileSync(hintFile, '7');
  const stamp = async () => shownStamp ?? Promise.reject(new Error('down'));
  source = hintedSource({ name: 'volume', open: Promise.reject, stamp }, hintFile, () => nowMs);
  await stampAfter(0);
  await stampAfter(3000);
});

test('a change without a hint is found after 15 s', async () => {
  shownStamp = 'b';
  expect([await stampAfter(14_900), await stampAfter(100)]).toEqual(['a', 'b']);
});

test.each([
  ['counts a change', () => writeFileSync(hintFile, '8')],
  ['is empty', () => writeFileSync(hintFile, '')],
  ['is gone', () => rmSync(hintFile)],
  ['is not renewed', () => utimesSync(hintFile, 1, 1)],
])('the source is asked at once if the hint %s', async (_, change) => {
  shownStamp = 'b';
  change();
  expect(await stampAfter(1)).toBe('b');
});

test("polls go on while the mount's cache hides a change, and end once it is found", async () => {
  writeFileSync(hintFile, '8');
  expect(await stampAfter(1)).toBe('a');
  shownStamp = 'b';
  expect(await stampAfter(500)).toBe('b');
  shownStamp = null;
  expect(await stampAfter(500)).toBe('b');
});

test('the first of two changes does not end the polls', async () => {
  writeFileSync(hintFile, '9');
  shownStamp = 'b';
  expect(await stampAfter(1)).toBe('b');
  shownStamp = 'c';
  expect(await stampAfter(500)).toBe('c');
});

test('a failure is not hidden by an earlier answer', async () => {
  shownStamp = null;
  await expect(stampAfter(15_000)).rejects.toThrow('down');
  await expect(stampAfter(1)).rejects.toThrow('down');
});

test('a new count wakes the daemon', async () => {
  const { promise: isWoken, resolve } = Promise.withResolvers<boolean>();
  source.onChange(() => resolve(true));
  writeFileSync(hintFile, '8');
  expect(await isWoken).toBe(true);
});
