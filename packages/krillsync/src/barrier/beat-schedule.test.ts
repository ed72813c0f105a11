import { readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { peerLiveMs } from '../limits.ts';
import { session } from '../testing/barrier-scene.ts';
import { readPeerList } from './beat-schedule.ts';
import { markerKeeper } from './marker-child.ts';
import { peerBoard } from './peer-board.ts';

/** Three nodes with complete lists on a real directory, in virtual time. */
function restingCluster() {
  const dir = temporaryDirectory();
  let now = 0;
  const start = (name: string, listed: readonly string[] | undefined) => ({
    name,
    listed,
    serial: 1,
    isUp: true,
    isWaiting: false,
    exchange: markerKeeper(dir),
    board: peerBoard(peerLiveMs),
  });
  const nodes = { a: start('a', ['b', 'c']), b: start('b', ['a', 'c']), c: start('c', ['a', 'b']) };
  /** @returns the number of new markers, and each number of live peers that a node counted */
  const pass = (seconds: number) => {
    const files = new Set(readdirSync(dir));
    const sizeBefore = files.size;
    const peerCounts = new Set<number>();
    for (const end = now + seconds * 1000; now < end; now += 1000) {
      for (const node of Object.values(nodes).filter(({ isUp }) => isUp)) {
        const { name, serial, isWaiting, board } = node;
        const marker = { name, staged: { session, serial }, time: 1 };
        const { markers, listed } = node.exchange({ marker, isWaiting }, node.listed, now);
        board.observe(
          markers.filter((each) => each.name !== name),
          now,
          listed,
        );
        peerCounts.add(board.live(now).length);
      }
      for (const file of readdirSync(dir)) files.add(file);
    }
    return { writes: files.size - sizeBefore, peers: [...peerCounts] };
  };
  const lose = () => {
    nodes.c.isUp = false;
    nodes.a.listed = ['b'];
    nodes.b.listed = ['a'];
  };
  pass(20);
  return { dir, nodes, start, pass, lose, now: () => now };
}

test('no marker changes for over an hour, and a serial changes each once', () => {
  const { nodes, pass } = restingCluster();
  expect(pass(3700)).toEqual({ writes: 0, peers: [2] });
  for (const node of Object.values(nodes)) node.serial = 2;
  expect(pass(60)).toEqual({ writes: 3, peers: [2] });
});

test('while its hint stands still, a node lists the directory only every 15 s', () => {
  const { dir, nodes, now } = restingCluster();
  const order = {
    marker: { name: 'a', staged: { session, serial: 1 }, time: 1 },
    isWaiting: false,
  };
  const awaitedAt = (second: number, hint: number, isWaiting = false) =>
    nodes.a.exchange({ ...order, isWaiting }, ['b', 'c'], now() + 1000 * second, hint).awaited
      ?.serial;
  const pollUntil = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, index) => awaitedAt(from + index, 7));
  const setAwaited = (serial: number) => {
    rmSync(join(dir, `awaited~${session}~${serial - 1}`), { force: true });
    writeFileSync(join(dir, `awaited~${session}~${serial}`), '');
  };
  pollUntil(0, 3);
  setAwaited(1);
  expect(pollUntil(4, 18).indexOf(1)).toBe(14);
  setAwaited(2);
  expect([awaitedAt(19, 7), awaitedAt(20, 7, true)]).toEqual([1, 2]);
  setAwaited(3);
  expect(awaitedAt(21, 8)).toBe(3);
});

test('a node that is off or has no volume is not waited for, and the others rest', () => {
  const { dir, pass, lose } = restingCluster();
  lose();
  pass(3);
  expect(pass(10).peers).toEqual([1]);
  expect(pass(3700)).toEqual({ writes: 0, peers: [1] });
  expect(readdirSync(dir)).toHaveLength(2);
});

test('a node that returns is waited for before it is listed', () => {
  const { nodes, pass, lose } = restingCluster();
  lose();
  pass(60);
  nodes.c.isUp = true;
  pass(1);
  expect(pass(60).peers).toEqual([2]);
});

test.each([
  ['is missing', undefined],
  ['is empty', []],
  ['lacks a live node', ['a']],
  ['has its own name', ['a', 'b', 'c']],
])('all beat while the list of one node %s, and none is overlooked', (_what, listed) => {
  const { nodes, pass } = restingCluster();
  nodes.c.listed = listed;
  expect(pass(10).peers).toEqual([2]);
  expect(pass(60)).toEqual({ writes: 180, peers: [2] });
  nodes.c.listed = ['a', 'b'];
  expect(pass(3).peers).toEqual([2]);
  expect(pass(60)).toEqual({ writes: 0, peers: [2] });
});

test('after a rollback, a node that knows only beats sees the others, in markers that it can read', () => {
  const { dir, nodes, start, pass } = restingCluster();
  nodes.c = start('c', undefined);
  expect(pass(60).peers).toEqual([2]);
  for (const file of readdirSync(dir)) expect(file).toMatch(/^\w~\d{1,15}~1~[\w-]{36}~1$/);
});

test('a resting marker that was removed is written again', () => {
  const { dir, pass } = restingCluster();
  for (const file of readdirSync(dir)) rmSync(join(dir, file));
  expect(pass(60)).toEqual({ writes: 3, peers: [2] });
});

test('an old name that a heal brings back does not keep a node waiting', () => {
  const { dir, nodes, pass, now } = restingCluster();
  const lacking = () => nodes.c.board.lacking({ session, serial: 1 }, now());
  writeFileSync(join(dir, `a~01~1~${session}~0`), '');
  pass(10);
  expect(lacking()).toEqual(['a']);
  nodes.c.isWaiting = true;
  pass(4);
  expect(lacking()).toEqual([]);
});

test('a peer list counts only while it is renewed', () => {
  const file = join(temporaryDirectory(), 'peers');
  expect(readPeerList(file)).toBeUndefined();
  writeFileSync(file, 'a\n\nno name\nb\n');
  expect(readPeerList(file)).toEqual(['a', 'b']);
  for (const seconds of [-60, 60]) {
    utimesSync(file, 0, Date.now() / 1000 + seconds);
    expect(readPeerList(file)).toBeUndefined();
  }
});
