import { expect, test } from '@jest/globals';
import { parseIp } from '@krillmanager/core';
import { findGfidMismatches, resolveSplitBrain } from './resolve-split-brain.ts';

const node = (digit: number | string) => parseIp(`10.0.0.${digit}`);

/** One letter for the GFID on each brick; "-" if it lacks the file. Each has its own hash. */
const poll = (gfids: string) =>
  new Map(
    [...gfids].map((gfid, at) => [
      node(at + 1),
      new Map(gfid === '-' ? [] : [['f', `${gfid} ${at}`]]),
    ]),
  );

test.each([
  ['aaa', 'aaa', []],
  ['aab', 'aab', ['f']],
  ['aab', 'bbc', []],
])('GFIDs %s, and then %s', (first, second, paths) => {
  expect(findGfidMismatches(poll(first), poll(second))).toEqual(paths);
});

/** @param marks for each brick, those that it is ahead of. @returns the GFIDs after the repair */
function resolved(gfids: string, marks: string, arbiter?: number): string {
  const aheadOf = new Map(
    marks
      .split(',')
      .map((others, at) => [node(at + 1), others === '?' ? null : [...others].map(node)]),
  );
  const losers = resolveSplitBrain('f', poll(gfids), {
    aheadOf,
    arbiter: arbiter ? node(arbiter) : null,
  });
  return [...gfids]
    .map((gfid, at) => losers.find((each) => each.node === node(at + 1))?.right[0] ?? gfid)
    .join('');
}

test.each([
  ['one brick has missed a write', 'abb', ',1,1', 'bbb'],
  ['each brick has missed some', 'abb', '23,13,12', 'bbb'],
  ['a failed write has reached one brick', 'aab', ',,', 'aaa'],
  ['one has missed a write, and the next has failed', 'abc', ',1,1', 'bbb'],
  ['that repair was interrupted', '-bc', ',1,1', '-bb'],
  ['two bricks were reverted', 'aab', ',,12', 'bbb'],
  ['two of five have missed a write', 'aabbb', ',,12,12,12', 'bbbbb'],
  ['there is no majority, and no mark', 'abc', ',,', 'abc'],
  ['there is no majority, and all are marked', 'abc', '2,3,1', 'abc'],
  ['the marks of a brick are not known', 'aab', ',,?', 'aab'],
])('if %s: %s', (_, gfids, marks, after) => {
  expect(resolved(gfids, marks)).toBe(after);
});

test.each([
  ['abb', '2,1,12', 'bbb'],
  ['aab', ',,12', 'aaa'],
  ['abc', '2,1,12', 'abc'],
])('an arbiter votes, but is never the source: %s', (gfids, marks, after) => {
  expect(resolved(gfids, marks, 3)).toBe(after);
});
