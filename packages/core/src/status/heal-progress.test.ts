import { expect, test } from '@jest/globals';
import { healProgress } from './heal-progress.ts';

test.each([
  ['at first', [9000], '9000 known files to go'],
  ['while it finds more files', [10, 500, 9000], '9000 known files to go'],
  ['at 1,000 files a minute', [10, 9000, 8000, 7000], '7000 known files to go, about 7 min'],
  ['while it stands still', [9000, 7000, 7000, 7001, 7000, 7000, 7000], '7000 known files to go'],
])('the note of a heal %s', (_when, counts, text) => {
  let minutes = 0;
  const noteFor = healProgress(() => 60_000 * minutes++);
  expect(counts.map(noteFor).at(-1)).toBe(`a brick is healing: ${text}`);
});

test('promises no end while no file is counted', () => {
  const noteOf = healProgress(() => 0);
  noteOf(500);
  expect(noteOf(0)).toBe('a brick is healing');
});
