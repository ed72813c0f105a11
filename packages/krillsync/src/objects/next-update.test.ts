import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { element, manifest, oid, time } from '../testing/manifest.ts';
import { Scene } from '../testing/scene.ts';
import { manifestNextUpdate, validityOf } from './next-update.ts';

describe('the nextUpdate of a manifest', () => {
  const expected = Date.parse('2026-12-24T18:00:00Z') / 1000;

  test('is found with and without a version', () => {
    expect(manifestNextUpdate(manifest('20261224180000Z'))).toBe(expected);
    const version = element(0xa0, element(0x02, Buffer.from([0])));
    expect(manifestNextUpdate(manifest('20261224180000Z', version))).toBe(expected);
  });

  test('is found in an object of indefinite lengths whose content comes in parts', () => {
    const open = (tag: number, ...parts: readonly Buffer[]): Buffer =>
      Buffer.concat([Buffer.from([tag, 0x80]), ...parts, Buffer.from([0, 0])]);
    const number = element(0x02, Buffer.from([1]));
    const times = [time('20260101000000Z'), time('20261224180000Z')];
    const content = element(0x30, number, ...times, oid, element(0x30));
    const parts = [content.subarray(0, 40), content.subarray(40)];
    const octets = open(0x24, ...parts.map((part) => element(0x04, part)));
    const version = element(0x02, Buffer.from([3]));
    const encapsulated = open(0x30, oid, open(0xa0, octets));
    const signedData = open(0x30, version, element(0x31), encapsulated, element(0x31));
    expect(manifestNextUpdate(open(0x30, oid, open(0xa0, signedData)))).toBe(expected);
  });

  test('is not found in anything that is cut short', () => {
    const whole = manifest('20261224180000Z');
    for (let size = 0; size < whole.length; size += 1) {
      expect(manifestNextUpdate(whole.subarray(0, size))).toBeUndefined();
    }
  });

  test('of a tree is the earliest that is to come, or else the last', async () => {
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
});
