import { expect, test } from '@jest/globals';
import { replacementTest, routeValidator } from './origin-validation.ts';
import { parseRoaText } from './roa-text.ts';

const validate = routeValidator(
  ['10.0.0.0/16-20 => 1', '10.0.0.0/16 => 2', '10.1.0.0/16-24 => 0', '2001:db8::/32-48 => 1'].map(
    parseRoaText,
  ),
);

test.each([
  ['10.0.0.0/16', 1, 'valid'],
  ['10.0.0.0/16', 2, 'valid'],
  ['10.0.16.0/20', 1, 'valid'],
  ['10.0.16.0/20', 2, 'invalid'],
  ['10.0.16.0/21', 1, 'invalid'],
  ['10.0.0.0/16', 3, 'invalid'],
  ['10.1.0.0/16', 0, 'invalid'],
  ['10.0.0.0/15', 1, 'not-found'],
  ['a00::/16', 1, 'not-found'],
  ['2001:db8:1::/48', 1, 'valid'],
  ['2001:db8:1::/49', 1, 'invalid'],
])('%s from AS%d is %s', (prefix, asn, state) => {
  expect(validate({ asn, prefix })).toBe(state);
});

test.each([
  ['another origin', '10.0.16.0/20-24 => 2', true],
  ['a tighter maximum length', '10.0.16.0/20 => 1', true],
  ['an aggregate that allows it', '10.0.0.0/16-20 => 2', true],
  ['an aggregate that does not', '10.0.0.0/16-19 => 1', false],
  ['AS0', '10.0.0.0/16-32 => 0', false],
  ['a part of it', '10.0.16.0/21-24 => 1', false],
  ['its neighbour', '10.0.32.0/20-24 => 1', false],
])('10.0.16.0/20-24 is replaced by %s, %s: %s', (_, added, isReplaced) => {
  const removed = parseRoaText('10.0.16.0/20-24 => 1');
  expect(replacementTest([parseRoaText(added)])(removed)).toBe(isReplaced);
});
