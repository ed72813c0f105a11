import { describe, expect, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { PeerTable } from './peer-table.ts';

const ips = Array.from({ length: 8 }, (_, at) => parseIp(`10.55.0.${at + 2}`));
const self = parseIp('10.55.0.1');
const state = { volume: true, majority: true, manager: true };
const tableOf = (times: readonly number[], nodes: number): PeerTable => {
  const peers = new PeerTable();
  peers.others = ips.slice(0, nodes - 1);
  for (const [at, askedAt] of times.entries()) {
    peers.note(ips[at] as Ip, { askedAt, clockMs: 5000, state }, 4000);
  }
  return peers;
};

test.each<[number, readonly number[], number | null, string]>([
  [1, [], 100, 'one node is its own majority'],
  [2, [], null, 'of two both are needed'],
  [2, [70], 70, 'the other of two'],
  [3, [], null, 'alone of three'],
  [3, [70], 70, 'one other of three is enough'],
  [3, [70, 90], 90, 'the newest counts'],
])('%d nodes, others seen at %j: majority at %p, %s', (nodes, times, at) => {
  for (const bricks of [null, [self], ips.slice(0, 3)])
    expect(tableOf(times, nodes).majorityAt(100, { self, bricks })).toBe(at);
});

// This node is number 0. The times are those of nodes 1, 2 and so on.
test.each<[string, number, number[] | null, number[], number | null]>([
  ['two of four nodes, with two bricks', 4, [0, 1, 2], [90], 90],
  ['two of five nodes, with two bricks', 5, [0, 1, 2], [90], 90],
  ['three of five nodes, with one brick', 5, [0, 1, 2], [10, 20, 90, 90], 20],
  ['a node without a brick', 5, [1, 2, 3], [90, 20, 10, 90], 20],
  ['five bricks', 5, [0, 1, 2, 3, 4], [90, 80, 10, 20], 80],
  ['half of four bricks', 5, [0, 1, 2, 3], [90], null],
  ['unknown bricks', 5, null, [90, 80, 10, 20], 10],
  ['a list that glusterd is rewriting', 5, [0], [90, 80], null],
  ['bricks on nodes that are being removed', 4, [0, 5, 6], [90, 80, 70], 70],
])('the majority of a large cluster: %s', (_what, nodes, numbers, times, at) => {
  const bricks = numbers?.map((number) => ips[number - 1] ?? self) ?? null;
  expect(tableOf(times, nodes).majorityAt(100, { self, bricks })).toBe(at);
});

describe('what is remembered', () => {
  test('the newest sign of each node, with its clock and state', () => {
    const peers = tableOf([70, 90], 3);
    peers.note(ips[0] as Ip, { askedAt: 60, clockMs: 1, state }, 2);
    expect(peers.of(ips[0] as Ip)).toEqual({ at: 70, skewMs: 1000, state });
    expect(peers.isSeen(ips[0] as Ip, 2070)).toBe(true);
    expect(peers.isSeen(ips[0] as Ip, 2071)).toBe(false);
  });

  test('no server that is not a node of the cluster', () => {
    const peers = tableOf([70, 90], 3);
    peers.others = [ips[1] as Ip];
    expect(peers.of(ips[0] as Ip)).toBeNull();
    peers.note(ips[0] as Ip, { askedAt: 95, clockMs: 1, state }, 2);
    expect(peers.of(ips[0] as Ip)).toBeNull();
    expect(peers.majorityAt(100, { self, bricks: null })).toBe(90);
  });
});
