import { expect, test } from '@jest/globals';
import { noteOldImages } from '../commands/status.ts';

test.each([
  ['2026-01-01', '2026-04-01T23:00Z', []],
  ['2026-01-01', '2026-04-02T00:00Z', [expect.stringContaining('the last 91 days')]],
  ['2026-01-01T0930', '2026-04-02T00:00Z', [expect.stringContaining('the last 91 days')]],
])('images of %s, at %s', (refreshed, now, notes) => {
  expect(noteOldImages(refreshed, Date.parse(now))).toEqual(notes);
});
