import { expect, test } from '@jest/globals';
import { mebibyte, usualSettings } from '@krillmanager/core';
import { findOutgrown, findOversized, type Room } from './find-oversized.ts';
import { publisherFindings } from './publisher-faults.ts';

const room: Room = { limits: usualSettings.limits, freeBytes: 20_000 * mebibyte, serials: 10 };
const roas = (objects: number) => ({ objects, size: objects * 1800 });
const customers = Object.fromEntries(Array.from({ length: 1000 }, (_, n) => [`c${n}`, roas(10)]));
const named = (big: { objects: number; size: number }, changes: Partial<Room> = {}) =>
  findOversized({ ...customers, big }, { ...room, ...changes }).map(
    ({ publisher, fills }) => `${publisher} ${fills}`,
  );

test('a large publisher is not named, and one of ten times that size is', () => {
  expect(named(roas(10_000))).toEqual([]);
  expect(named(roas(100_000))).toEqual(['big krillMiB']);
  expect(named({ objects: 50, size: 100 * mebibyte })).toEqual(['big krillMiB']);
});

test('higher limits end it', () => {
  const limits = { krillMiB: 16_384, krillRsyncTreeMiB: 1024 };
  expect(named(roas(100_000), { limits })).toEqual(['big krillRsyncTreeMiB']);
  expect(
    named(roas(100_000), { limits: { ...limits, krillRsyncTreeMiB: 4096 }, serials: 1 }),
  ).toEqual([]);
});

test('a Krill without an rsync tree needs no memory for one', () => {
  expect(named(roas(100_000), { limits: { krillMiB: 16_384 }, serials: 1 })).toEqual([]);
  expect(findOutgrown({ big: roas(100_000) }, { krillMiB: 2048 })).toBeUndefined();
  expect(findOutgrown({ big: roas(100_000) }, room.limits)).toBeDefined();
});

test('it is named earlier if the disk is small, or if its snapshots come often', () => {
  expect(named(roas(10_000), { freeBytes: 1000 * mebibyte })).toEqual(['big disk']);
  expect(named(roas(10_000), { serials: 300 })).toEqual(['big disk']);
});

test('small publishers are not blamed for a disk that something else has filled', () => {
  expect(named(roas(100), { freeBytes: 0 })).toEqual([]);
});

test('if all together outgrow a limit, none is blamed, and the advice ends the fault', () => {
  const equals = (length: number) =>
    Object.fromEntries(Array.from({ length }, (_, n) => [`c${n}`, roas(2300)]));
  expect(findOutgrown(equals(15), room.limits)).toBeUndefined();
  expect(findOversized(equals(44), room)).toEqual([]);
  const outgrown = findOutgrown(equals(44), room.limits);
  const faultsIf = (isOwn: boolean) =>
    publisherFindings(
      { refused: [], removals: [], oversized: [], outgrown: outgrown && { ...outgrown, isOwn } },
      0,
    ).faults;
  expect(faultsIf(false)).toMatchObject([
    { code: 'repository-too-large', todo: expect.stringContaining('limits.krillMiB to 3584') },
  ]);
  expect(faultsIf(true)).toEqual([]);
  expect(findOutgrown(equals(44), { ...room.limits, krillMiB: 3584 })).toBeUndefined();
});
