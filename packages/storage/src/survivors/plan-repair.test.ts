import { describe, expect, test } from '@jest/globals';
import { dayMs, type Ip, minuteMs } from '@krillmanager/core';
import type { Entry } from '../brick/brick-tree.ts';
import type { Survivor } from './find-differences.ts';
import { planRepair } from './plan-repair.ts';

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
  return {
    ...{ node: name as Ip, id: name, isArbiter: false, isComplete: true },
    ...{ entries: new Map(entries), uptimeMs, bootMs: nowMs - uptimeMs },
    ...more,
  };
}

const rebooted = { uptimeMs: minuteMs };
const blames = (id: string) => ({ marks: { [id]: pending } });

function summary(survivors: readonly Survivor[], from?: string) {
  const { repairs, doubts } = planRepair(survivors, survivors, from as Ip | undefined);
  return [
    ...repairs.flatMap(({ source, differences }) =>
      differences.map(({ sink, path }) => `${path}: ${source.node} to ${sink.node}`),
    ),
    ...doubts.map(({ path, cause, best }) => `${path}: ${cause}, best ${best}`),
  ];
}

describe('after a power cut, the brick that stayed up is the source', () => {
  test.each<[string, Changes, Changes, readonly string[]]>([
    ['mkdir', {}, { 'krill/new': { isDirectory: true }, 'krill/new/file': {} }, ['krill/new']],
    ['unlink', {}, { 'krill/old': null }, ['krill/old']],
    [
      'rename',
      {},
      { 'krill/old': null, 'krill/new': { gfid: 'krill/old' } },
      ['krill/old', 'krill/new'],
    ],
    ['rename onto a file', {}, { 'krill/old': { gfid: 'newer' } }, ['krill/old']],
    ['write', { 'krill/last': { size: 0, hash: 'empty' } }, {}, ['krill/last']],
    ['write in place', { 'krill/last': { hash: 'former' } }, {}, ['krill/last']],
    ['chown', {}, { krill: { rights: '755:1012:1012' } }, ['krill']],
  ])('a lost %s', (_name, ofA, ofB, paths) => {
    expect(summary([brick('a', ofA, rebooted), brick('b', ofB)])).toEqual(
      paths.map((path) => `${path}: b to a`),
    );
  });

  test('unless it was behind', () => {
    const a = brick('a', { krill: blames('b'), 'krill/new': {} }, rebooted);
    expect(summary([a, brick('b')])).toEqual(['krill/new: a to b']);
  });

  test('unless it was never filled', () => {
    const b = brick('b', { 'krill/old': null }, { isComplete: false });
    expect(summary([brick('a', {}, rebooted), b])).toEqual(['krill/old: a to b']);
  });

  test('unless it is the arbiter, whose empty files are no difference', () => {
    const empty = { size: 0, hash: 'empty' };
    const b = brick('b', { 'krill/old': empty, 'krill/new': empty }, { isArbiter: true });
    expect(summary([brick('a', {}, rebooted), b])).toEqual(['krill/new: a to b']);
  });
});

test('after a blackout, all comes from one brick', () => {
  const a = brick('a', { 'krill/on-a': {} }, { uptimeMs: minuteMs - 1 });
  const b = brick('b', { 'krill/on-b': {} }, rebooted);
  expect(summary([a, b])).toEqual(['krill/on-a: b to a', 'krill/on-b: b to a']);
});

test('of four bricks, two that were behind follow one that was not', () => {
  const current = { krill: { marks: { a: pending, b: pending } }, 'krill/new': {} };
  expect(summary([brick('a'), brick('b'), brick('c', current), brick('d', current)])).toEqual([
    'krill/new: c to a',
    'krill/new: c to b',
  ]);
});

describe('where the evidence does not decide, nothing is repaired', () => {
  const mutual = [
    brick('a', { krill: blames('b'), 'krill/on-a': {} }),
    brick('b', { krill: blames('a'), 'krill/on-b': {} }),
  ];

  test('each brick has missed changes', () => {
    expect(summary(mutual)).toEqual([
      'krill/on-a: each-lacks-changes, best a',
      'krill/on-b: each-lacks-changes, best a',
    ]);
    expect(planRepair(mutual, mutual).outdatedPaths).toEqual([]);
  });

  test('the operator decides, and the plan shows that changes are lost', () => {
    expect(summary(mutual, 'b')).toEqual(['krill/on-a: b to a', 'krill/on-b: b to a']);
    expect(planRepair(mutual, mutual, 'b' as Ip).repairs[0]?.overruledPaths).toEqual(['krill']);
  });

  test('the operator does not overrule a brick that has all changes', () => {
    const a = brick('a', { krill: blames('b'), 'krill/new': {} });
    expect(summary([a, brick('b')], 'b')).toEqual(['krill/new: a to b']);
  });

  test('only the arbiter knows of a write', () => {
    const b = brick('b', { 'krill/old': { size: 0, ...blames('a') } }, { isArbiter: true });
    expect(summary([brick('a'), b])).toEqual(['krill/old: only-absent-has-data, best a']);
  });

  test('a reboot does not explain bit rot in an old file, which may be on the source', () => {
    const b = brick('b', { 'krill/old': { hash: 'rotten' }, 'krill/new': {} });
    expect(summary([brick('a', {}, rebooted), b])).toEqual([
      'krill/new: b to a',
      'krill/old: corrupt, best b',
    ]);
  });

  test('each has lost a file for no reason', () => {
    expect(
      summary([brick('a', { 'krill/old': null }), brick('b', { 'krill/last': null })]),
    ).toEqual(['krill/last: no-known-cause, best a', 'krill/old: no-known-cause, best a']);
  });
});

test('an old command whose heal broke off has its size, and is copied all the same', () => {
  const complete = { 'krill/command': blames('b') };
  const halfHealed = { 'krill/command': { hash: 'zeros' } };
  expect(summary([brick('a', complete), brick('b', halfHealed)])).toEqual([
    'krill/command: a to b',
  ]);
});

test('of four bricks, the one with a corrupt file is not suggested', () => {
  const corrupt = brick('a', { 'krill/old': { hash: 'rotten' } }, { uptimeMs: 60 * dayMs });
  expect(summary([corrupt, brick('b'), brick('c'), brick('d')])).toEqual([
    'krill/old: corrupt, best b',
  ]);
});

test('a file that has vanished for no reason is not removed from the other brick', () => {
  expect(summary([brick('a', { 'krill/old': null }), brick('b')])).toEqual(['krill/old: b to a']);
});

test("marks against each other at the barrier keep nobody from repairing Krill's state", () => {
  const a = brick('a', { barrier: blames('b'), 'barrier/on-a': {} });
  const b = brick('b', { barrier: blames('a'), krill: blames('a'), 'krill/new': {} });
  expect(summary([a, b])).toEqual(['barrier/on-a: a to b', 'krill/new: b to a']);
});

test('a write that is under way is no difference', () => {
  const earlier = [brick('a'), brick('b')];
  const plan = planRepair(earlier, [brick('a', { 'krill/new': {} }), brick('b')]);
  expect(plan).toEqual({ repairs: [], doubts: [], outdatedPaths: [], isKrillEqual: false });
});

test('marks between equal bricks are outdated, and those against the absent one are not', () => {
  const a = brick('a', { krill: blames('b'), 'krill/old': blames('absent') });
  const b = brick('b', { krill: blames('a'), barrier: blames('dirty') });
  expect(planRepair([a, b], [a, b]).outdatedPaths).toEqual(['barrier', 'krill']);
});
