import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { manifest } from '@krillmanager/rrdp/testing/manifest';
import { Scene } from '../testing/scene.ts';
import { validityOf } from './validity.ts';

const expected = Date.parse('2026-12-24T18:00:00Z') / 1000;

test('the nextUpdate of a tree is the earliest that is to come, or else the last', async () => {
  const scene = new Scene();
  const stop = new AbortController().signal;
  const at = (text: string) => validityOf(scene.root, Date.parse(text) / 1000, stop);
  expect(await at('2026-01-01')).toBeUndefined();
  mkdirSync(join(scene.root, 'a/b'), { recursive: true });
  writeFileSync(join(scene.root, 'a/b/x.mft'), manifest('20261224180000Z'));
  writeFileSync(join(scene.root, 'a/y.mft'), manifest('20270101000000Z'));
  writeFileSync(join(scene.root, 'a/abandoned.mft'), manifest('20250101000000Z'));
  writeFileSync(join(scene.root, 'a/z.mft'), 'no manifest');
  writeFileSync(join(scene.root, 'a/z.roa'), manifest('20260202000000Z'));
  const newYear = Date.parse('2027-01-01T00:00:00Z') / 1000;
  expect(await at('2026-01-01')).toEqual({
    until: expected,
    end: newYear,
    expired: 1,
    nextManifest: 'a/b/x.mft',
    lastExpired: 'a/abandoned.mft',
  });
  expect(await at('2026-12-25')).toEqual({
    until: newYear,
    end: newYear,
    expired: 2,
    nextManifest: 'a/y.mft',
    lastExpired: 'a/b/x.mft',
  });
  expect(await at('2027-02-01')).toEqual({
    until: newYear,
    end: newYear,
    expired: 3,
    lastExpired: 'a/y.mft',
  });
  scene.remove();
});
