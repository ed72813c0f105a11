import { describe, expect, test } from '@jest/globals';
import { faults, parse, smallest } from '../../testing/smallest-configuration.ts';

describe('a faulty configuration', () => {
  test.each([
    ['a number for a key', `${smallest}17: 3\n`, /^km\.yaml:9:1 17: is not known here; known/],
    [
      'a list for a key',
      `${smallest}? [a, b]\n: 3\n`,
      /^km\.yaml:9:3 a key is a word, not a list or a map$/,
    ],
    ['nothing for a key', `${smallest}: 3\n`, /^km\.yaml:9:1 .*: is not known here; known/],
    [
      'aliases without end',
      `${smallest}a: &a [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]
b: &b [*a, *a, *a, *a, *a, *a, *a, *a, *a, *a]
c: &c [*b, *b, *b, *b, *b, *b, *b, *b, *b, *b]
d: [*c, *c, *c, *c, *c, *c, *c, *c, *c, *c]
`,
      /^km\.yaml Excessive alias count/,
    ],
    ['no text at all', '', /^km\.yaml the document: expected a map of keys, found nothing$/],
    ['a text', 'krill', /^km\.yaml:1:1 the document: expected a map of keys, found "krill"$/],
    ['a key that appears twice', `${smallest}tls: {}\n`, /^km\.yaml:9:1 tls: appears twice/],
    ['no YAML', 'domains: {', /^km\.yaml:1:11 /],
    [
      'an anchor that is not there',
      smallest.replace('rsync.example.net', '*name'),
      /^km\.yaml:4:10 .*alias/,
    ],
    [
      'a tab as indentation',
      smallest.replaceAll('  ', '\t'),
      /^km\.yaml:2:1 a tab begins the line: write spaces$/,
    ],
    ['the frame of a web page', `\`\`\`yaml\n${smallest}\`\`\`\n`, /^km\.yaml:1:1 no key, /],
    [
      'a dash of a text processor',
      smallest.replace('krill.example.net', 'krill–1.example.net'),
      /^km\.yaml:2:10 domains\.krill: .* with the character U\+2013$/,
    ],
    ['a second document', `${smallest}---\n${smallest}`, /^km\.yaml:9:1 .*document/],
  ])('with %s', (_what, text, expected) => {
    expect(faults(text)).toEqual([expect.stringMatching(expected)]);
  });
});

describe('a value is converted to the type of its key', () => {
  const handle = (ca: string) => parse(smallest.replace('mode: own', `ca: ${ca}`)).krill;
  test.each(['64500', '0012', '1e3', 'true', 'no', '2024-01-01', '9007199254740993'])(
    'the handle %s',
    (ca) => {
      expect(handle(ca)).toMatchObject({ ca });
    },
  );

  test.each(['“example”', '‘example’', '"example”'])('in typographic quotes: %s', (ca) => {
    expect(handle(ca)).toMatchObject({ ca: 'example' });
  });

  test('numbers in quotes, a switch as "yes", a list as one text', () => {
    const text = `${smallest}ports: { http: "8080" }
storage: { replicas: '5', allowTwo: yes }
access: { krill: "192.0.2.0/24, 2001:db8::/32" }
`;
    expect(parse(text)).toMatchObject({
      ports: { http: 8080 },
      storage: { replicas: 5, allowTwo: true },
      access: { krill: ['192.0.2.0/24', '2001:db8::/32'] },
    });
  });

  test('a section without keys has its defaults, but a list without items is refused', () => {
    expect(parse(`${smallest}backup:\n  # remote: vault\nproxy:\n`)).toEqual(parse(smallest));
    expect(faults(`${smallest}access:\n  krill:\n`)).toEqual([expect.stringMatching(/nothing$/)]);
    expect(faults(`${smallest}bakup:\n`)).toEqual([expect.stringContaining('backup')]);
  });

  test('exceptions of the proxy as in no_proxy', () => {
    const except = ['localhost', '.example.net', '*.example.org', '10.0.0.0/8', 'fd00::/8'];
    expect(parse(`${smallest}proxy: { except: "${except}" }`).proxy.except).toEqual(except);
    expect(faults(`${smallest}proxy: { except: [10.0.0.0/33, a/b, .] }`)).toHaveLength(3);
  });

  test('an empty value is not a text', () => {
    expect(faults(smallest.replace('own', ''))).toEqual([expect.stringMatching(/found nothing$/)]);
  });
});

describe("another program's file", () => {
  const withKeys = (count: number) =>
    smallest + Array.from({ length: count }, (_, at) => `key${at}: 1\n`).join('');

  test('gets the first faults, and a count of the others', () => {
    expect(faults(withKeys(150)).slice(99)).toEqual([
      expect.stringContaining('key99: is not known'),
      'and 50 more',
    ]);
  });

  test('is refused unread if it is huge', () => {
    expect(faults(withKeys(20_000))).toEqual([expect.stringContaining('more than 1,000 keys')]);
  });
});
