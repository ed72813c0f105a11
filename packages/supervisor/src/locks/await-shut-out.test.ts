import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { monotonicMs } from '@krillmanager/host';
import { maxRenewalAgeMs } from '@krillmanager/krill-locks/timing';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { krillPathsBelow } from '../paths.ts';
import { awaitShutOutKrill } from './await-shut-out.ts';

test.each([
  ['no shut-out', undefined, false],
  ['one whose Krill may still run', maxRenewalAgeMs - 3000, true],
  ['an older one', 2 * maxRenewalAgeMs, false],
  ['one from before a reboot', -60_000, false],
])('after %s (%s ms ago), the next Krill waits: %s', async (_, agoMs, waits) => {
  expect(await waitsAfter({ seenAt: 1, since: 1, shutOutAt: agoMs && monotonicMs() - agoMs })).toBe(
    waits,
  );
});

test.each([
  ['runs', 0, 60_000, false],
  ['is silent', 8000, 60_000, true],
  ['has just started', 0, 0, true],
])(
  'in a large cluster, beside an agent that %s, the next Krill may wait',
  async (_, seenAgoMs, sinceAgoMs, waits) => {
    const [seenAt, since] = [monotonicMs() - seenAgoMs, monotonicMs() - sinceAgoMs];
    expect(await waitsAfter({ seenAt, since, isDispensable: true })).toBe(waits);
  },
);

function waitsAfter(record: object): Promise<boolean> {
  const paths = krillPathsBelow(temporaryDirectory());
  for (const file of [paths.majority, paths.waiting]) mkdirSync(dirname(file), { recursive: true });
  writeFileSync(paths.majority, JSON.stringify(record));
  const signal = new AbortController();
  return awaitShutOutKrill({ paths, log: () => signal.abort() }, signal.signal).then(
    () => false,
    () => true,
  );
}
