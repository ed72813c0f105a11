import { describe, expect, test } from '@jest/globals';
import { faults, parse, smallest } from '../../testing/smallest-configuration.ts';

describe('faults that are reported together with all others', () => {
  const wrong = 'log: { level: loud }\n';
  const told = 'km.yaml:9:15 log.level: expected "error", "warn", "info" or "debug", found "loud"';

  test.each([
    ['domains: a.example', ['km.yaml:10:1 domains: appears twice']],
    [
      'limits: {\n  nginxMiB: 500, nginxMiB: 500 }',
      ['km.yaml:11:18 limits.nginxMiB: appears twice'],
    ],
    ['access: { krill: !any [] }', ['km.yaml:10:18 Unresolved tag: !any']],
    [
      '---\ndomains: a.example',
      ['km.yaml:10:1 a second document begins here: put all keys into one'],
    ],
  ])('%j', (lines, more) => {
    const found = faults(`${smallest}${wrong}${lines}\n`);
    expect(found).toEqual(expect.arrayContaining([...more, told]));
  });

  test('keys that belong to no mode, if the mode is missing or wrong', () => {
    const rest = 'domains: a.example\n';
    expect(faults(`${rest}tls: { mod: private, mail: x }`)).toEqual([
      'km.yaml:2:6 tls.mode: is missing: expected "private", "acme" or "own"',
      'km.yaml:2:8 tls.mod: is not known here; did you mean tls.mode?',
      'km.yaml:2:22 tls.mail: is not known here; did you mean tls.email?',
    ]);
    expect(faults(`${rest}tls: { mode: acne, certificat: /x, key: /y }`)).toEqual([
      'km.yaml:2:14 tls.mode: expected "private", "acme" or "own", found "acne"',
      'km.yaml:2:20 tls.certificat: is not known here; did you mean tls.certificate?',
    ]);
  });

  test('a node that appears twice, beside an invalid one', () => {
    expect(faults(`${smallest}nodes: [here, fd00::1, "FD00:0::1"]`)).toEqual([
      expect.stringMatching(/^km\.yaml:9:9 nodes\.0: expected the IPv4 or IPv6 address/),
      'km.yaml:9:24 nodes.2: fd00::1 appears twice',
    ]);
  });

  test('values that are not numbers', () => {
    expect(faults(`${smallest}limits: { nginxMiB: .inf, rsyncdMiB: .nan }`)).toEqual([
      expect.stringMatching(/found "\.inf"$/),
      expect.stringMatching(/found "\.nan"$/),
    ]);
  });
});

const called = (ca: string) => smallest.replace('mode: own', `mode: own\n  ca: "${ca}"`);

test.each(['ta', 'version', '-x', '-', 'org/ca', 'x'.repeat(201)])(
  'Krill takes no CA that is called %j',
  (ca) => {
    expect(faults(called(ca))).toEqual([
      expect.stringContaining('krill.ca: expected a CA handle: up to 200 letters'),
    ]);
  },
);

test('a CA may have a long name', () => {
  expect(parse(called('x'.repeat(200))).krill).toMatchObject({ ca: 'x'.repeat(200) });
});
