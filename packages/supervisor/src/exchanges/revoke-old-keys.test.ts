import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeFault, minuteMs, weekendLifetimes } from '@krillmanager/core';
import type { RevocationWait } from '@krillmanager/krill-api';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { krillEnvironment } from '../krill/krill-configuration.ts';
import { settingsWith } from '../testing/local-krill.ts';
import { oldKeyRevoker } from './revoke-old-keys.ts';

const repository = 'rsync://rsync.lab/repo/';
const ago = (ms: number) => new Date(Date.now() - ms).toISOString();
const waitOf = (more: Partial<RevocationWait> = {}): RevocationWait => ({
  ca: 'a',
  since: ago(0),
  until: '2030-01-02T03:04:05Z',
  accepted: true,
  sia_base: `${repository}a/`,
  ...more,
});

function supervise(waits = [waitOf()]) {
  const served = join(temporaryDirectory(), 'served.json');
  const krill = { waits, version: { session: 's', serial: 5 } };
  const revocations: string[] = [];
  const api = {
    revocationWaits: async () => krill,
    revokeOldKey: async (ca: string) => Buffer.of(revocations.push(ca)),
  };
  let nowMs = 0;
  const check = oldKeyRevoker({ api, paths: { served }, repository, log() {} }, () => nowMs);
  return {
    krill,
    served,
    check,
    serve: (session: string, ...serials: number[]) => {
      const nodes = serials.map((serial, at) => ({ ip: `10.0.0.${at + 1}`, session, serial }));
      writeFileSync(served, JSON.stringify({ atMs: Date.now(), nodes }));
    },
    revokesWithin: async (ms: number) => {
      await check();
      nowMs += ms;
      await check();
      return revocations.length > 0;
    },
  };
}

test('the cache time counts from the last node, while Krill makes further serials', async () => {
  const { krill, serve, check, revokesWithin } = supervise();
  serve('s', 5, 4);
  expect(await revokesWithin(60 * minuteMs)).toBe(false);
  expect(await check()).toEqual({ faults: [], notes: [expect.stringMatching(/yet on 10.0.0.2$/)] });
  krill.version = { session: 's', serial: 9 };
  serve('s', 6, 5);
  expect(await revokesWithin(minuteMs - 1)).toBe(false);
  expect(await revokesWithin(1)).toBe(true);
});

test("the interim session of a hold does not count, and Krill's new session does", async () => {
  const { krill, serve, revokesWithin } = supervise();
  serve('interim', 7);
  expect(await revokesWithin(minuteMs)).toBe(false);
  krill.version = { session: 'new', serial: 1 };
  serve('new', 1);
  expect(await revokesWithin(minuteMs)).toBe(true);
});

test('another activation of the same CA counts anew', async () => {
  const { krill, serve, revokesWithin } = supervise([waitOf({ since: ago(1000) })]);
  serve('s', 5);
  await revokesWithin(minuteMs - 1);
  Object.assign(krill, { waits: [waitOf()], version: { session: 's', serial: 6 } });
  expect(await revokesWithin(minuteMs)).toBe(false);
});

const oldReport = '{"atMs":1,"nodes":[{"ip":"10.0.0.1","session":"s","serial":4}]}';

test.each([null, '{', '{"atMs":1,"nodes":[]}', oldReport])(
  "nothing is revoked if the agent's report is %s",
  async (text) => {
    const { served, check, revokesWithin } = supervise();
    if (text !== null) writeFileSync(served, text);
    expect(await revokesWithin(minuteMs)).toBe(false);
    expect((await check()).notes.join()).toContain('it is not known what the nodes serve');
  },
);

test('a third party gets ten minutes', async () => {
  const { revokesWithin } = supervise([waitOf({ sia_base: 'rsync://rir.lab/repo/a/' })]);
  expect(await revokesWithin(10 * minuteMs - 1)).toBe(false);
  expect(await revokesWithin(1)).toBe(true);
});

test('long waits with the same reason are one fault', async () => {
  const waits = Array.from({ length: 1000 }, (_, n) =>
    waitOf({ ca: `c${n}`, accepted: false, since: ago(n * 1000) }),
  );
  expect((await supervise(waits).check()).faults.map(describeFault)).toEqual([
    expect.stringMatching(
      /c999 \(and 999 more\) .* 2030-01-02 03:04 UTC .* has not accepted .* revoke-old-key c999/,
    ),
  ]);
});

test.each([
  [{}, 28],
  [{ settings: weekendLifetimes }, 92],
  [{ environment: { KRILL_REVOCATION_WAIT_SECONDS: '0' } }, 0],
])('with %j, the limit is %d hours', (krill, hours) => {
  expect(krillEnvironment(settingsWith(krill)).KRILL_REVOCATION_WAIT_SECONDS).toBe(
    `${hours * 3600}`,
  );
});
