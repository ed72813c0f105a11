import { expect, test } from '@jest/globals';
import { outgrownIntervalNotes } from './serial-interval.ts';

test.each([
  [
    84,
    0,
    {},
    [expect.stringMatching(/waits 0 s .* should wait 42 s; run "krillmanager restart krill"/)],
  ],
  [84, 30, {}, []],
  [8, 0, {}, []],
  [84, 0, { rrdp_delta_interval_min_seconds: 0 }, []],
])(
  'a snapshot of %i MB, %i s between serials, and the settings %j',
  (megabytes, seconds, settings, notes) => {
    expect(
      outgrownIntervalNotes({ krill: { mode: 'repository', settings } }, megabytes * 1e6, seconds),
    ).toEqual(notes);
  },
);
