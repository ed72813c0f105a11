import { expect, test } from '@jest/globals';
import { type Ip, onVolume } from '@krillmanager/core';
import type { BrickTree, Entry } from '../brick/brick-tree.ts';
import type { AreaRepair } from './plan-repair.ts';
import { isClusterLockRefused } from './refused-locks.ts';
import { type Survivor, survivorOf } from './survivor.ts';

const lockFile: Entry = {
  gfid: 'lock',
  isDirectory: false,
  rights: '600:0:0',
  size: 0,
  marks: {},
  modifiedMs: 0,
};

const brick = (id: string, hasLockFile: boolean): Survivor =>
  survivorOf(
    { entries: new Map(hasLockFile ? [[onVolume.lock, lockFile]] : []) } as unknown as BrickTree,
    { node: id as Ip, id, isArbiter: false },
  );

test.each([
  { holders: 1, running: 2, isRefused: true },
  { holders: 2, running: 4, isRefused: true },
  { holders: 3, running: 4, isRefused: false },
])(
  '$holders of $running running bricks have the lock file, beside an absent one: refused is $isRefused',
  ({ holders, running, isRefused }) => {
    const survivors = Array.from({ length: running }, (_, at) => brick(`b${at}`, at < holders));
    const differences = survivors
      .slice(holders)
      .map((sink) => ({ path: onVolume.lock, sink, wanted: lockFile, found: undefined }));
    const repairs = [{ differences } as unknown as AreaRepair];
    expect(
      isClusterLockRefused({ survivors, absent: new Map([['absent' as Ip, 'absent']]) }, repairs),
    ).toBe(isRefused);
  },
);
