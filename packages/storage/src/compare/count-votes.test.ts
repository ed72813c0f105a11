import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { countVotes } from './count-votes.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5'].map(parseIp);

/** One letter for the file of each copy; "-" if it lacks the file. */
const poll = (letters: string) =>
  new Map(
    [...letters].map((has, at) => [nodes[at] as never, new Map(has === '-' ? [] : [['f', has]])]),
  );

test.each([
  ['aaa', 'aaa', []],
  ['aba', 'aba', [{ path: 'f', odd: nodes[1], right: 'a' }]],
  ['-aa', '-aa', [{ path: 'f', odd: nodes[0], right: 'a' }]],
  ['abc', 'abc', [{ path: 'f', odd: null, right: null }]],
  ['ab', 'ab', [{ path: 'f', odd: null, right: null }]],
  ['aaaba', 'aaaba', [{ path: 'f', odd: nodes[3], right: 'a' }]],
  ['bbaaa', 'bbaaa', [{ path: 'f', odd: null, right: null }]],
  ['aabbc', 'aabbc', [{ path: 'f', odd: null, right: null }]],
  // A change on its way, and a file that only one copy has.
  ['aab', 'bbc', []],
  ['a--', 'a--', []],
])('%s, and then %s', (first, second, differences) => {
  expect(countVotes(poll(first), poll(second))).toEqual(differences);
});
