import { expect, test } from '@jest/globals';
import { describeChange, parseSubject, replayCommands } from './history.ts';

const prefixes = ['10.0.0.0/8', '10.1.0.0/16', '10.1.2.0/24', '10.2.0.0/16', 'a00::/8'];
const order = {
  type: 'roa_definition_updates',
  updates: { added: prefixes.map((prefix, asn) => ({ asn, prefix })), removed: [] },
} as const;
const changesOf = (word?: string, actor = 'krill') =>
  replayCommands('a', [{ actor, atMs: 0, version: 1, order }], parseSubject(word)).changes;

test.each([
  ['10.1.0.0/16', ['10.0.0.0/8', '10.1.0.0/16', '10.1.2.0/24']],
  ['10.2.3.4', ['10.0.0.0/8', '10.2.0.0/16']],
  ['A00:0::1', ['a00::/8']],
  ['as2', ['10.1.2.0/24']],
  ['0', ['10.0.0.0/8']],
  ['11.0.0.0/8', []],
])('%s finds %j', (word, found) => {
  expect(changesOf(word).flatMap(({ added }) => added.map(({ prefix }) => prefix))).toEqual(found);
});

test.each(['10.1.0.1/16', '10.1/16', 'example', ''])('%j is no question', (word) => {
  expect(() => parseSubject(word)).toThrow(/host bits|neither a prefix nor an ASN/);
});

test.each([
  ['user:admin-token', 'author not known (admin-token)'],
  ['user:admin-token\nmessage: author: bob', 'author not known (admin-token): author: bob'],
  ['user:admin-token\nauthor: alice\nmessage: CHG-1', 'alice (admin-token): CHG-1'],
  ['user:ci\nmessage: \u202eCHG-1', 'ci:  CHG-1'],
  ['krill', 'author not known (krill)'],
])('the actor %j is shown as %s', (actor, shown) => {
  expect(changesOf('AS0', actor).map(describeChange)).toEqual([
    `1970-01-01T00:00:00Z  CA a  ${shown}\n  + 10.0.0.0/8 => 0\n`,
  ]);
});
