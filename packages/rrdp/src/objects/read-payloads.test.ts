import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import * as fc from 'fast-check';
import { element } from '../testing/manifest.ts';
import {
  aspa,
  caCertificate,
  integer,
  roa,
  routerCertificate,
  signed,
} from '../testing/payload-objects.ts';
import { signedObjects } from '../testing/signed-objects.ts';
import { readPayloads } from './read-payloads.ts';

const dir = temporaryDirectory();

const of = (as: number, ...prefixes: readonly string[]) => roa({ as, prefixes });

describe('readPayloads', () => {
  test('reads what openssl made: a ROA, and the certificate of a CA', () => {
    const { objects } = signedObjects(join(dir, 'signed'));
    const found = [...objects].map(([uri, object]) => readPayloads(uri, object));
    expect(found).toEqual([
      { what: 'CA certificates', keys: [expect.any(String)] },
      undefined,
      { what: 'ROA payloads', keys: ['64500 32 c00002/24-24'] },
      undefined,
    ]);
  });

  test('tells the payloads of a ROA one by one', () => {
    const object = of(4_200_000_000, '10.0.0.0/8', '10.128.0.0/9-24', '0.0.0.0/0');
    expect(readPayloads('a.roa', object)).toEqual({
      what: 'ROA payloads',
      keys: ['4200000000 32 0a/8-8', '4200000000 32 0a80/9-24', '4200000000 32 /0-0'],
    });
  });

  test('finds the same in a reissued object, and other payloads in another object', () => {
    const keys = (name: string, object: Buffer) => readPayloads(name, object)?.keys;
    expect(keys('a.asa', aspa(1, [2, 3], 7))).toEqual(keys('b.asa', aspa(1, [2, 3], 8)));
    expect(keys('a.asa', aspa(1, [2]))).not.toEqual(keys('a.asa', aspa(1, [3])));
    const [ca, router] = [caCertificate, routerCertificate];
    expect(keys('a.cer', ca('10/8', 'k1'))).toEqual(keys('b.cer', ca('10/8', 'k2')));
    expect(keys('a.cer', ca('10/8', 'k1'))).not.toEqual(keys('a.cer', ca('11/8', 'k1')));
    expect(keys('a.cer', router(1, 'k1'))).not.toEqual(keys('a.cer', router(1, 'k2')));
  });

  const family = (...parts: readonly Buffer[]) => element(0x30, element(0x30, ...parts));
  const ipv4 = element(0x04, Buffer.from([0, 1]));
  const prefix = (...bytes: readonly number[]) => element(0x30, element(0x03, Buffer.from(bytes)));
  const content = (...parts: readonly Buffer[]) =>
    signed('2a864886f70d0109100118', element(0x30, ...parts));
  const one = element(0x30, prefix(0, 10));

  test.each<[string, Buffer]>([
    ['nothing', Buffer.alloc(0)],
    ['text', Buffer.from('large0')],
    ['an ASPA', aspa(1, [2])],
    ['a maximum below the length', of(1, '10.0.0.0/24-23')],
    ['a maximum above 32', of(1, '10.0.0.0/24-33')],
    ['no prefix', of(1)],
    ['no family', content(integer(1), element(0x30))],
    ['another family', content(integer(1), family(element(0x04, Buffer.from([0, 3])), one))],
    ['bits after the prefix', content(integer(1), family(ipv4, element(0x30, prefix(4, 0xff))))],
    [
      'a prefix of 40 bits',
      content(integer(1), family(ipv4, element(0x30, prefix(0, 1, 2, 3, 4, 5)))),
    ],
    ['a negative AS', content(element(0x02, Buffer.from([0xff])), family(ipv4, one))],
    ['an AS of 33 bits', content(integer(2 ** 33), family(ipv4, one))],
    ['something after it', content(integer(1), family(ipv4, one), integer(1))],
  ])('does not take %s for a ROA', (_what, object) => {
    expect(readPayloads('a.roa', object)).toBeUndefined();
  });

  test('does not know a CA by resources that it inherits', () => {
    const inherited = caCertificate('', 'k');
    const at = inherited.lastIndexOf(Buffer.from([0x04, 0x82, 0, 0]));
    Buffer.from([0x05]).copy(inherited, at);
    expect(readPayloads('a.cer', inherited)).toBeUndefined();
  });

  test('never throws, for any bytes', async () => {
    const whole = [of(1, '10.0.0.0/8', '11.0.0.0/9-20'), aspa(1, [2, 3]), caCertificate('r', 'k')];
    const mutated = fc
      .tuple(
        fc.constantFrom(...whole),
        fc.array(fc.tuple(fc.nat(400), fc.nat(255)), { maxLength: 5 }),
      )
      .map(([object, changes]) => {
        const copy = Buffer.from(object);
        for (const [at, byte] of changes) copy[at % copy.length] = byte;
        return copy;
      });
    const any = fc.oneof(
      mutated,
      fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
    );
    const reads = fc.property(fc.constantFrom('a.roa', 'a.asa', 'a.cer'), any, (name, object) => {
      const found = readPayloads(name, object);
      if (found) expect(found.keys.length).toBeGreaterThan(0);
    });
    await fc.assert(reads, { numRuns: 20_000, seed: 9582 });
  });
});
