/** What `repair-rules.test.ts` does not model: incomplete and reverted bricks, owners, files without a content check, and other areas. */
import { describe, expect, test } from '@jest/globals';
import { dayMs, type Ip, minuteMs } from '@krillmanager/core';
import type { Entry } from '../brick/brick-tree.ts';
import { firstGeneration } from '../brick/generation.ts';
import { noRepairRecord } from '../brick/repair-record.ts';
import { planRepair } from './plan-repair.ts';
import { type Survivor, survivorOf } from './survivor.ts';

const nowMs = 100 * dayMs;
const pending = '000000000000000000000001';
type Changes = Readonly<Record<string, Partial<Entry> | null>>;

const common: Changes = {
  '.': { isDirectory: true },
  barrier: { isDirectory: true },
  krill: { isDirectory: true },
  'krill/old': { hash: 'right' },
  // Krill's last write, a minute before a brick with `rebooted` came back.
  'krill/last': { hash: 'right', modifiedMs: nowMs - 2 * minuteMs },
};

/** The brick has been up since before its first file, and has the common entries with these changes. */
function brick(name: string, changes: Changes = {}, more: Partial<Survivor> = {}): Survivor {
  const entries = Object.keys({ ...common, ...changes })
    .filter((path) => changes[path] !== null)
    .map((path): [string, Entry] => [
      path,
      {
        ...{ gfid: path, isDirectory: false, rights: '644:0:0', size: 5, marks: {} },
        modifiedMs: nowMs - 10 * dayMs,
        ...common[path],
        ...changes[path],
      },
    ]);
  const uptimeMs = more.uptimeMs ?? 50 * dayMs;
  const records = {
    changedPaths: new Set<string>(),
    isComplete: true,
    stamps: {},
    record: noRepairRecord,
    generation: firstGeneration,
  };
  return survivorOf(
    { entries: new Map(entries), uptimeMs, bootMs: nowMs - uptimeMs, ...records },
    { node: name as Ip, id: name, isArbiter: false, ...more },
  );
}

const rebooted = { uptimeMs: minuteMs };
const blames = (id: string) => ({ marks: { [id]: pending } });

function summary(survivors: readonly Survivor[], from?: string) {
  const { repairs, doubts } = planRepair(survivors, survivors, from as Ip | undefined);
  return [
    ...repairs.flatMap(({ source, restorations, differences }) => [
      ...restorations.map(({ sink, path }) => `${path}: back from ${sink.node} to ${source.node}`),
      ...differences.map(({ sink, path }) => `${path}: ${source.node} to ${sink.node}`),
    ]),
    ...doubts.map(({ path, cause }) => `${path}: ${cause}`),
  ];
}

test.each<[string, Changes, Changes, readonly string[]]>([
  [
    'rename',
    {},
    { 'krill/old': null, 'krill/new': { gfid: 'krill/old' } },
    ['krill/old', 'krill/new'],
  ],
  ['write in place', { 'krill/last': { hash: 'former' } }, {}, ['krill/last']],
  ['chown', {}, { krill: { rights: '755:1012:1012' } }, ['krill']],
])('after a power cut, a lost %s comes from the brick that stayed up', (_name, ofA, ofB, paths) => {
  expect(summary([brick('a', ofA, rebooted), brick('b', ofB)])).toEqual(
    paths.map((path) => `${path}: b to a`),
  );
});

test('a brick that was never filled is no source', () => {
  const b = brick('b', { 'krill/old': null }, { isComplete: false });
  expect(summary([brick('a', {}, rebooted), b])).toEqual(['krill/old: a to b']);
});

describe('a damaged file', () => {
  const file = 'krill/state.json';
  const damaged = (name: string, entry: Partial<Entry>, changes: Changes = {}) =>
    brick(name, { ...changes, [file]: { hash: 'x', ...entry } }, { damagedPaths: new Set([file]) });
  const intact = (name: string, entry: Partial<Entry>, more: Partial<Survivor> = {}) =>
    brick(name, { [file]: { hash: 'right', ...entry } }, more);
  const [unfilled, ahead] = [{ isComplete: false }, { krill: blames('b') }];

  test('comes back from a brick that was never filled, if that has the same version', () => {
    expect(summary([damaged('a', {}, ahead), intact('b', {}, unfilled)])).toEqual([
      `${file}: back from b to a`,
    ]);
  });

  test.each([
    ['was never filled', unfilled],
    ['was reverted', rebooted],
  ])('does not take another version from a blamed brick that %s', (_what, more) => {
    const b = intact('b', { gfid: 'older' }, more);
    expect(summary([damaged('a', {}, ahead), b])).toEqual([`${file}: damaged`]);
  });

  test('on a brick that was never filled follows the complete one', () => {
    const b = { ...damaged('b', { gfid: 'older' }), ...unfilled };
    expect(summary([intact('a', {}), b])).toEqual([`${file}: a to b`]);
  });
});

test('two bricks that were never filled are no source for each other', () => {
  const unfilled = { isComplete: false };
  const bricks = [brick('a', { 'krill/new': {} }, unfilled), brick('b', {}, unfilled)];
  expect(planRepair(bricks, bricks)).toMatchObject({ repairs: [], isAgreed: false });
});

test('a reverted brick that nobody blames gets the later file, and takes none away', () => {
  const b = brick('b', { 'krill/last': null }, rebooted);
  expect(summary([brick('a'), b])).toEqual(['krill/last: a to b']);
  expect(summary([b, brick('a')])).toEqual(['krill/last: a to b']);
});

test('the operator does not overrule a brick that has all changes', () => {
  const a = brick('a', { krill: blames('b'), 'krill/new': {} });
  expect(summary([a, brick('b')], 'b')).toEqual(['krill/new: a to b']);
});

test('only the arbiter knows of a write in place', () => {
  const b = brick('b', { 'krill/old': { size: 0, ...blames('a') } }, { isArbiter: true });
  expect(summary([brick('a'), b])).toEqual(['krill/old: only-absent-has-data']);
});

test('a reboot does not explain bit rot in an old file, which may be on the source', () => {
  const b = brick('b', { 'krill/old': { hash: 'rotten' }, 'krill/new': {} });
  expect(summary([brick('a', {}, rebooted), b])).toEqual([
    'krill/new: b to a',
    'krill/old: corrupt',
  ]);
});

test('if each brick has lost another file, both get theirs back', () => {
  expect(summary([brick('a', { 'krill/old': null }), brick('b', { 'krill/last': null })])).toEqual([
    'krill/old: back from b to a',
    'krill/last: a to b',
  ]);
});

test('a directory that was lost and made again does not replace the full one', () => {
  const keys = { 'krill/data': { isDirectory: true }, 'krill/data/keys': { isDirectory: true } };
  const madeAgain = { 'krill/data/keys': { isDirectory: true, gfid: 'new' }, krill: blames('b') };
  const bricks = [
    brick('a', { ...keys, ...madeAgain }),
    brick('b', { ...keys, 'krill/data/keys/K': {} }),
  ];
  expect(summary(bricks)).toEqual(['krill/data/keys: back from b to a']);
});

test("a reboot removes no key from Krill's former data, but that data may go as a whole", () => {
  const former = {
    'krill/data-1': { isDirectory: true },
    'krill/data-1/keys': { isDirectory: true },
  };
  const b = brick('b', { ...former, 'krill/data-1/keys/K': {} }, rebooted);
  expect(summary([brick('a', former), b])).toEqual(['krill/data-1/keys/K: back from b to a']);
  expect(summary([brick('a'), b])).toEqual(['krill/data-1: a to b']);
});

test('an old command whose heal broke off has its size, and is copied all the same', () => {
  const complete = { 'krill/command': blames('b') };
  const halfHealed = { 'krill/command': { hash: 'zeros' } };
  expect(summary([brick('a', complete), brick('b', halfHealed)])).toEqual([
    'krill/command: a to b',
  ]);
});

test('of four bricks, the one with a corrupt file is no source', () => {
  const corrupt = brick('a', { 'krill/old': { hash: 'rotten' } });
  const newer = (name: string) => brick(name, { 'krill/new': {} });
  expect(summary([corrupt, newer('b'), newer('c'), newer('d')])).toEqual([
    'krill/new: b to a',
    'krill/old: corrupt',
  ]);
});

test("marks against each other at the barrier keep nobody from repairing Krill's state", () => {
  const a = brick('a', { barrier: blames('b'), 'barrier/on-a': {} });
  const b = brick('b', { barrier: blames('a'), krill: blames('a'), 'krill/new': {} });
  expect(summary([a, b])).toEqual(['barrier/on-a: a to b', 'krill/new: b to a']);
});

test('a write that is under way is no difference', () => {
  const earlier = [brick('a'), brick('b')];
  const plan = planRepair(earlier, [brick('a', { 'krill/new': {} }), brick('b')]);
  expect(plan).toMatchObject({ repairs: [], doubts: [], outdatedPaths: [], isKrillEqual: false });
});

test('marks between equal bricks are outdated, and those against the absent one are not', () => {
  const a = brick('a', { krill: blames('b'), 'krill/old': blames('absent') });
  const b = brick('b', { krill: blames('a'), barrier: blames('dirty') });
  expect(planRepair([a, b], [a, b]).outdatedPaths).toEqual(['barrier', 'krill']);
});
