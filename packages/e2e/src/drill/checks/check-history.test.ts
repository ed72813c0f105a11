import { expect, test } from '@jest/globals';
import type { Happening } from '../history.ts';
import { checkHistory } from './check-history.ts';

const write = (isTrue: boolean, outcome: 'accepted' | 'refused' | 'unanswered'): Happening => ({
  kind: 'write',
  fact: 'a',
  isTrue,
  outcome,
});
const listed = (...facts: string[]): Happening => ({ kind: 'listed', facts });
const failed = (beganMs: number): Happening => ({
  kind: 'failed',
  host: 'h1',
  beganMs,
  error: 'x',
});
const [down, up] = [{ kind: 'down', host: 'h1' } as const, { kind: 'up', host: 'h1' } as const];
const served = (serial: number, more = {}): Happening => ({
  kind: 'served',
  host: 'h1',
  session: 's',
  serial,
  hash: 'h',
  ...more,
});
const manifest = (number: number): Happening => ({
  kind: 'manifest',
  host: 'h1',
  session: 's',
  uri: 'a.mft',
  number,
});

/** The time of each entry is its index. */
const check = (history: readonly Happening[]): string =>
  checkHistory(history.map((happening, atMs) => ({ ...happening, atMs })))
    .map(({ what }) => what)
    .join();

test.each<readonly [string, readonly Happening[]]>([
  ['Krill has lost "a"', [write(true, 'accepted'), listed()]],
  ['Krill has lost "a"', [write(true, 'accepted'), write(false, 'refused'), listed()]],
  ['Krill has got back "a"', [write(false, 'accepted'), listed('a')]],
  ['two Krills ran', [{ kind: 'krills', two: 0, late: 1 }]],
  ['h1 is up, and a request failed', [down, up, failed(2)]],
  ['the serial went from 2 to 1', [served(2), served(1)]],
  ['two different snapshots', [served(2), served(2, { host: 'h2', hash: 'other' })]],
  ['a.mft went from 2 to 1', [manifest(2), manifest(1)]],
  ['does not become healthy', [{ kind: 'settled', problems: ['x'] }]],
  ['"status" does not say so', [{ kind: 'disagreed', isNamed: false }]],
  ['FORT lacks [a]', [{ kind: 'validated', by: 'FORT', missing: ['a'], extra: [] }]],
])('it finds: %s', (words, history) => {
  expect(check(history)).toContain(words);
});

test.each<readonly [string, readonly Happening[]]>([
  ['a change without an answer', [write(true, 'accepted'), write(false, 'unanswered'), listed()]],
  ['a request while the host was down', [down, failed(0), up, failed(1)]],
  ['a node that is behind', [served(2), served(1, { host: 'h2' })]],
  ['a new session', [served(2), served(1, { session: 'other' })]],
])('it accepts %s', (_what, history) => {
  expect(check(history)).toBe('');
});
