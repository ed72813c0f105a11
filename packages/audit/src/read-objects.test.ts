import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { embeddedCertificate, readCertificate, readFileList } from './read-objects.ts';
import { containsRange, prefixRange, readResources } from './resources.ts';
import { configuredRoa, isRoaCovered, publishedRoa } from './roa-text.ts';

const element = (tag: number, content: Buffer): Buffer =>
  Buffer.concat([Buffer.from([tag, 0x82, content.length >> 8, content.length & 255]), content]);
const short = (tag: number, ...parts: Buffer[]): Buffer => {
  const content = Buffer.concat(parts);
  return content.length > 127
    ? element(tag, content)
    : Buffer.from([tag, content.length, ...content]);
};

/** Well-formed trees get further than random bytes. */
const { tree } = fc.letrec<{ tree: Buffer }>((next) => ({
  tree: fc.oneof(
    { maxDepth: 5 },
    fc
      .tuple(fc.constantFrom(2, 3, 4, 5, 6, 0x17, 0x86), fc.uint8Array({ maxLength: 20 }))
      .map(([tag, bytes]) => short(tag, Buffer.from(bytes))),
    fc
      .tuple(fc.constantFrom(0x30, 0x30, 0xa0, 0xa3), fc.array(next('tree'), { maxLength: 7 }))
      .map(([tag, parts]) => short(tag, ...parts)),
  ),
}));

test('no object of another repository makes a reader throw', async () => {
  const input = fc.oneof(
    tree,
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  );
  const read = (der: Buffer): void => {
    for (const reader of [readCertificate, readFileList, embeddedCertificate]) reader(der);
    readResources(der, der);
    const family = short(0x30, short(4, Buffer.from([0, 1])), der);
    readResources(short(0x30, family), short(0x30, short(0xa0, der)));
  };
  await fc.assert(fc.property(input, read), { seed: 27, numRuns: 2000 });
});

test.each([
  ['192.0.2.0/24-24 => 64496', '64496 32 c00002/24-24', '192.0.2.0/24 => 64496'],
  ['192.0.2.0/24 => 64496', '64496 32 c00002/24-24', '192.0.2.0/24 => 64496'],
  ['2001:db8::/32-48 => 0', '0 128 20010db8/32-48', '2001:db8::/32-48 => 0'],
  ['::/0-0 => 1', '1 128 /0-0', '::/0 => 1'],
])('%s is the same ROA when it is published', (stored, key, text) => {
  expect([configuredRoa(stored), publishedRoa(key)]).toEqual([text, text]);
});

test('a prefix is covered only if one range contains all of it', () => {
  const six = prefixRange(0x20010db8n << 96n, 32, 128);
  const resources = new Map([
    [32, [prefixRange(0x0a000000n, 24, 32), prefixRange(0xc0000200n, 25, 32)]],
    [128, [six]],
  ]);
  const held = ['10.0.0.128/25', '192.0.2.0/25', '2001:db8:1::/48'];
  const others = ['10.0.0.0/23', '192.0.2.128/25', '9.0.0.0/8', '2001:db8::/31'];
  expect(
    [...held, ...others].filter((prefix) => isRoaCovered(`${prefix} => 1`, resources)),
  ).toEqual(held);
  expect(containsRange(new Map([[128, null]]), 128, six)).toBe(true);
});
