import { describe, expect, test } from '@jest/globals';
import { element, manifest, oid, time } from '../testing/manifest.ts';
import { manifestNextUpdate } from './manifest-times.ts';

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
});
