import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { barrierNameIn, barrierPeers, keepPeerList } from './barrier-peers.ts';

afterEach(() => void jest.useRealTimers());

test.each([
  ['is at the barrier', {}, 'b-1'],
  ['has stopped', { ok: false }, undefined],
  ['no longer reports', { at: new Date(0).toISOString() }, undefined],
  ['has no barrier', { barrier: null }, undefined],
  ['is of an earlier release, or cannot list the markers', { barrier: { peers: 2 } }, undefined],
])('the name of a krillsync that %s', (_what, change, name) => {
  const health = { ok: true, at: new Date(50_000).toISOString(), barrier: { name: 'b-1' } };
  expect(barrierNameIn({ ...health, ...change }, 60_000)).toBe(name);
});

test('only a node with heartbeats, the volume and a marker is listed', () => {
  const up = { volume: true, manager: true, seenMs: 400, skewMs: 0 };
  const nodes = { a: up, b: { ...up, seenMs: 2500 }, c: { ...up, volume: false }, d: null, e: up };
  expect(barrierPeers({ nodes }, { a: 'a-1', b: 'b-1', c: 'c-1', d: 'd-1' })).toEqual(['a-1']);
});

test('the list is renewed, follows the nodes, and returns after a failure that is logged once', () => {
  jest.useFakeTimers();
  const dir = temporaryDirectory();
  const file = join(dir, 'peers');
  const names = ['a', 'b'];
  const warn = jest.fn();
  const stop = keepPeerList(file, () => names, warn);
  jest.advanceTimersByTime(60_000);
  expect(statSync(file).mtimeMs).toBeCloseTo(Date.now(), -1);
  names.pop();
  jest.advanceTimersByTime(1000);
  expect(readFileSync(file, 'utf8')).toBe('a\n');
  rmSync(dir, { recursive: true });
  jest.advanceTimersByTime(5000);
  mkdirSync(dir);
  jest.advanceTimersByTime(1000);
  stop();
  expect(readFileSync(file, 'utf8')).toBe('a\n');
  expect(warn).toHaveBeenCalledTimes(1);
});
