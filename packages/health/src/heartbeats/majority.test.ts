import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { monotonicMs } from '@krillmanager/host';
import { majorityReader } from '@krillmanager/krill-locks/lock-keeper';
import type { MajorityRecord } from '@krillmanager/krill-locks/majority';
import { parseMajority } from '@krillmanager/krill-locks/majority';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { extendMajority, writeMajority } from './majority.ts';

const directory = temporaryDirectory();
const path = join(directory, 'majority.json');

test.each<[MajorityRecord | null, number, MajorityRecord, string]>([
  [null, 100, { seenAt: 100, since: 100 }, 'the first'],
  [{ seenAt: 600, since: 100 }, 1100, { seenAt: 1100, since: 100 }, 'a run goes on'],
  [{ seenAt: 600, since: 100 }, 2600, { seenAt: 2600, since: 100 }, 'two seconds are no gap'],
  [{ seenAt: 600, since: 100 }, 2601, { seenAt: 2601, since: 2601 }, 'a gap begins a new run'],
])('%j, then seen at %d: %j, %s', (before, at, after) =>
  expect(extendMajority(before, at)).toEqual(after),
);

describe('what the supervisor reads', () => {
  const seen = majorityReader(path);

  test('what the agent wrote, as ages', () => {
    const now = monotonicMs();
    writeMajority(path, { seenAt: now - 700, since: now - 9000 });
    const read = seen();
    if (read === 'unknown' || read === 'alone') throw new Error('it is known');
    expect(read.seenAgoMs).toBeGreaterThanOrEqual(700);
    expect(read.unbrokenMs - read.seenAgoMs).toBeCloseTo(8300, 3);
    expect(parseMajority(readFileSync(path, 'utf8')).seenAt).toBe(now - 700);
  });

  test.each([
    ['nothing', ''],
    ['nonsense', '{"seenAt":"1","since":1}'],
    ['a time to come', `{"seenAt":${monotonicMs() + 60_000},"since":1}`],
    ['a run that begins after its end', '{"seenAt":1,"since":2}'],
  ])('%s counts as unknown: the locks alone decide', (_what, text) => {
    writeFileSync(path, text);
    expect(seen()).toBe('unknown');
  });

  test('a missing file does, too', () => {
    rmSync(path);
    expect(seen()).toBe('unknown');
  });
});
