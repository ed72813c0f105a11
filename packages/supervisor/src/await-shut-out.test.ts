import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from '@jest/globals';
import { monotonicMs } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { awaitShutOutKrill } from './await-shut-out.ts';
import { placesBelow } from './paths.ts';
import { maxRenewalAgeMs } from './policy.ts';

test.each([
  ['no shut-out', undefined, false],
  ['one whose Krill may still run', maxRenewalAgeMs - 3000, true],
  ['an older one', 2 * maxRenewalAgeMs, false],
  ['one from before a reboot', -60_000, false],
])('after %s (%s ms ago), the next Krill waits: %s', async (_, agoMs, waits) => {
  const places = placesBelow(temporaryDirectory());
  for (const file of [places.majority, places.waiting])
    mkdirSync(dirname(file), { recursive: true });
  const shutOutAt = agoMs && monotonicMs() - agoMs;
  writeFileSync(places.majority, JSON.stringify({ seenAt: 1, since: 1, shutOutAt }));
  const over = new AbortController();
  const waited = awaitShutOutKrill({ places, say: () => over.abort() }, over.signal);
  expect(
    await waited.then(
      () => false,
      () => true,
    ),
  ).toBe(waits);
});
