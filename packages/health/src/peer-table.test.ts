import { describe, expect, jest, test } from '@jest/globals';
import { type Ip, parseIp } from '@krillmanager/core';
import { majorityAt } from './heartbeats/majority.ts';
import { isSeen, lastHeartbeats, noteEcho, shortestRoundTrips } from './heartbeats/seen-nodes.ts';
import { newPeerTable, type PeerTable, reportedNames } from './peer-table.ts';

const ips = Array.from({ length: 8 }, (_, at) => parseIp(`10.55.0.${at + 2}`));
const self = parseIp('10.55.0.1');
const state = { volume: true, majority: true, manager: true };
const tableOf = (times: readonly number[], nodes: number): PeerTable => {
  const peers = newPeerTable();
  using _wallClock = jest.spyOn(Date, 'now').mockReturnValue(4000);
  peers.heartbeats.nodes = ips.slice(0, nodes - 1);
  for (const [at, askedAt] of times.entries()) {
    noteEcho(peers, ips[at] as Ip, { askedAt, clockMs: 5000, state }, 100);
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
    expect(majorityAt(tableOf(times, nodes), 100, { self, bricks })).toBe(at);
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
  expect(majorityAt(tableOf(times, nodes), 100, { self, bricks })).toBe(at);
});

describe('what is remembered', () => {
  test('the newest sign of each node, with its clock and state', () => {
    const peers = tableOf([70, 90], 3);
    noteEcho(peers, ips[0] as Ip, { askedAt: 60, clockMs: 1, state }, 100);
    expect(peers.heartbeats.of(ips[0] as Ip)).toEqual({
      atMs: 70,
      isAuthenticated: true,
      value: { skewMs: 1000, state, roundTripsMs: [30] },
    });
    expect(isSeen(peers, ips[0] as Ip, 2070)).toBe(true);
    expect(isSeen(peers, ips[0] as Ip, 2071)).toBe(false);
  });

  test('no server that is not a node of the cluster', () => {
    const peers = tableOf([70, 90], 3);
    peers.heartbeats.nodes = [ips[1] as Ip];
    expect(peers.heartbeats.of(ips[0] as Ip)).toBeUndefined();
    noteEcho(peers, ips[0] as Ip, { askedAt: 95, clockMs: 1, state }, 100);
    expect(peers.heartbeats.of(ips[0] as Ip)).toBeUndefined();
    expect(majorityAt(peers, 100, { self, bricks: null })).toBe(90);
  });
});

test('/heartbeats shows the age of each answer, and null for a node without one', () => {
  expect(JSON.stringify(lastHeartbeats(tableOf([70], 3), 100.4))).toBe(
    '{"10.55.0.2":{"seenMs":30,"skewMs":1000,"volume":true,"majority":true,"manager":true},"10.55.0.3":null}',
  );
});

test('the latency is the shortest of the last 30 round trips, and not known before', () => {
  const [peers, ip] = [tableOf([], 2), ips[0] as Ip];
  const latencies = [5, ...Array<number>(30).fill(9)].map((ms, at) => {
    noteEcho(peers, ip, { askedAt: at + 1, clockMs: 0, state }, at + 1 + ms);
    return shortestRoundTrips(peers).get(ip);
  });
  expect(latencies.slice(28)).toEqual([undefined, 5, 9]);
});

test('a poll keeps claims apart from authenticated answers, and forgets a silent node', async () => {
  const [a, b] = ips as [Ip, Ip];
  const peers = newPeerTable();
  const { peerReports } = peers;
  peerReports.nodes = [a, b];
  await peerReports.poll(async (ip) => ({ hostname: ip }), 10);
  expect(peerReports.of(b)).toEqual({ value: { hostname: b }, atMs: 10, isAuthenticated: true });
  await peerReports.poll(async (ip) => (ip === a ? { unverified: { hostname: 'x' } } : null), 20);
  expect([...peerReports.claims()]).toEqual([[a, { hostname: 'x' }]]);
  expect([peerReports.of(a), peerReports.of(b)]).toEqual([undefined, undefined]);
  expect(reportedNames(peers, 'hostname')).toEqual({});
});
