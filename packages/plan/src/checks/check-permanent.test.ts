import { describe, expect, test } from '@jest/globals';
import type { KrillSettings, KrillState } from '@krillmanager/core';
import { settings } from '@krillmanager/core/testing/three-nodes';
import { contents, desired, formed, withContents } from '../testing/observations.ts';
import { preflight, preflightHere } from './preflight.ts';

const own: KrillSettings = { mode: 'own', ca: 'ca' };
const thirdParty: KrillSettings = { mode: 'third-party', ca: 'ca' };
const testbed: KrillSettings = { mode: 'testbed', cas: 1, roas: 1 };
const names = settings.domains;

interface Case {
  readonly is?: KrillSettings;
  readonly state?: KrillState;
  readonly krill?: KrillSettings;
  readonly domains?: Partial<typeof names>;
}

function found({ is = own, state = 'initialised', krill = is, domains }: Case) {
  const observed = {
    ...formed,
    ...withContents({
      settings: { ...settings, krill: is },
      krill: { ...contents.krill, state },
    }),
  };
  const wanted = { ...settings, krill, domains: { ...names, ...domains } };
  return preflight(observed, { ...desired, settings: wanted });
}

describe('a setting of an initialised Krill', () => {
  test.each<readonly [string, Case, readonly string[]]>([
    ['its mode', { krill: thirdParty }, ['krill.mode']],
    ['the mode of a test bed', { is: testbed, krill: own }, ['krill.mode']],
    ['its mode, from when it has begun', { state: 'initialising', krill: testbed }, ['krill.mode']],
    ['the name in RRDP URIs', { domains: { rrdp: 'new.lab' } }, ['domains.rrdp']],
    ['the name in rsync URIs', { is: testbed, domains: { rsync: 'new.lab' } }, ['domains.rsync']],
    ['the name its CAs publish at', { domains: { krill: 'new.lab' } }, ['domains.krill']],
    [
      'all of it at once',
      { krill: thirdParty, domains: { krill: 'a.lab', rrdp: 'b.lab', rsync: 'c.lab' } },
      ['krill.mode', 'domains.krill', 'domains.rrdp', 'domains.rsync'],
    ],
  ])('cannot be changed: %s', (_what, change, keys) => {
    const findings = found(change);
    expect(findings.map(({ message }) => message.split(' ')[0])).toEqual(keys);
    expect(findings.every(({ exitCode }) => exitCode === 2)).toBe(true);
  });

  test.each<readonly [string, Case]>([
    [
      'all, while nothing is initialised',
      { state: 'absent', krill: testbed, domains: { rrdp: 'a.lab' } },
    ],
    [
      "the names, with somebody else's repository",
      { is: thirdParty, domains: { rrdp: 'a.lab', krill: 'b.lab' } },
    ],
    ['the handle that the first CA got', { krill: { mode: 'own', ca: 'other' } }],
  ])('may change: %s', (_what, change) => {
    expect(found(change)).toEqual([]);
  });

  test('is reported with a hint before the wait for servers', () => {
    const wanted = { ...desired, settings: { ...settings, krill: thirdParty } };
    expect(preflightHere(formed, wanted)).toMatchObject([
      {
        message: 'krill.mode cannot change from "own" to "third-party" after Krill was initialised',
        hint: 'set krill.mode back to own, or form another cluster',
      },
    ]);
  });
});
