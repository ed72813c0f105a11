import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import type { AssessedPublisher } from '@krillmanager/core';
import { readReport } from '@krillmanager/host';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { ageingOf, withoutPublishersAgeing } from './read-ageing.ts';

const nowMs = Date.UTC(2026, 0, 2, 12);
const ago = (seconds: number): string => new Date(nowMs - seconds * 1000).toISOString();
const error = 'the source went back from serial 5 to 3';
const refused = { at: ago(5), fault: 'source', error, errorSince: ago(600), expiresAt: ago(-60) };
const behind = expect.objectContaining({
  code: 'nothing-new',
  what: `nothing new has been published here since ${ago(600)}, because ${error}`,
});
const expired = expect.objectContaining({
  code: 'content-expired',
  what: `all that is served here expired at ${ago(0)}`,
});

const readAgeing = async (atMs: number, state: string, warningMs?: number, isMirror?: boolean) =>
  ageingOf(await readReport(join(state, 'health.json')), atMs, warningMs, isMirror);

let dir: string;
beforeEach(() => {
  dir = temporaryDirectory();
});

test.each<[what: string, health: unknown, ageing: object]>([
  ['Krill goes on, and krillsync refuses it', refused, { behind, expired: null }],
  ['nothing is wrong', { ...refused, error: null, errorSince: null }, {}],
  [
    'an object cannot be a file',
    { skipped: { count: 2, first: 'URI "x" is bad' } },
    { skipped: expect.stringMatching(/lack 2 objects.*URI "x" is bad/) },
  ],
  ['it began just now', { ...refused, errorSince: ago(60) }, {}],
  ['krillsync is ill itself', { ...refused, fault: 'local' }, {}],
  ['krillsync runs no longer', { ...refused, at: ago(3600) }, {}],
  ['it ran until all had expired', { at: ago(86_400), expiresAt: ago(0) }, { expired }],
  [
    'a manifest ends in two hours',
    { validUntil: ago(-7200) },
    { validUntil: ago(-7200), endsSoon: expect.any(String) },
  ],
  [
    'the first manifest ends in five hours',
    { validUntil: ago(-18_000) },
    { validUntil: ago(-18_000) },
  ],
  ['the first manifest has ended', { validUntil: ago(1) }, {}],
  [
    'a CA does not renew its manifest',
    { expiresAt: ago(-60), expiredManifests: { count: 1, last: 'a/x.mft' } },
    {
      partlyExpired: expect.stringMatching(/^a manifest that is served has expired, last a.x.mft:/),
    },
  ],
  [
    'all CAs do not',
    { expiresAt: ago(0), expiredManifests: { count: 2, last: 'a/x.mft' } },
    { expired },
  ],
  ['nothing is known', { expiresAt: null, errorSince: null }, {}],
  ['the file is of another kind', null, {}],
])('%s', async (_what, health, ageing) => {
  writeFileSync(join(dir, 'health.json'), JSON.stringify(health));
  expect(await readAgeing(nowMs, dir)).toEqual({ behind: null, expired: null, ...ageing });
});

test.each([
  // Hours: the warning, the end of the first manifest, that of the last one.
  [0.5, 2, 2, false],
  [0.5, 0.4, 2, true],
  [12, 10, 11, true],
  // Only the manifest of another publisher, who has Krill's defaults.
  [12, 10, 60, false],
])('a warning of %d h, with ends in %d h and %d h: %s', async (warning, first, last, isNoted) => {
  const health = { validUntil: ago(-first * 3600), expiresAt: ago(-last * 3600) };
  writeFileSync(join(dir, 'health.json'), JSON.stringify(health));
  expect('endsSoon' in (await readAgeing(nowMs, dir, warning * 3_600_000))).toBe(isNoted);
});

test('nothing is known of a node without krillsync', async () => {
  expect(await readAgeing(nowMs, dir)).toEqual({ behind: null, expired: null });
});

test('a mirror that has never reached its origin says so at once, and a new node does not', async () => {
  const health = { ...refused, serial: null, errorSince: ago(5) };
  writeFileSync(join(dir, 'health.json'), JSON.stringify(health));
  expect((await readAgeing(nowMs, dir, undefined, true)).behind?.code).toBe('nothing-new');
  expect((await readAgeing(nowMs, dir)).behind).toBeNull();
});

const thirdParty = { isOwn: false, manifests: {} } as AssessedPublisher;

test.each<[string, boolean, object, readonly AssessedPublisher[] | null]>([
  ["is a third party's", false, {}, [thirdParty, { ...thirdParty, isOwn: true, manifests: null }]],
  ["is partly the operator's", true, {}, [thirdParty, { ...thirdParty, isOwn: true }]],
  ['has unknown publishers', true, {}, null],
  ['cannot be updated', true, { error }, [thirdParty]],
  ['was not compared with Krill lately', true, { sourceSeenAt: ago(600) }, [thirdParty]],
])('expired content that %s is a fault: %s', (_what, isFault, change, publishers) => {
  const health = { error: null, sourceSeenAt: ago(5), expiresAt: ago(0), ...change };
  const ageing = withoutPublishersAgeing(ageingOf(health, nowMs), health, nowMs, publishers);
  expect(ageing.expired).toEqual(isFault ? expired : null);
});
