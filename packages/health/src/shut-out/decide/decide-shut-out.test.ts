import { expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  fault,
  foldFaults,
  type HealthPicture,
  type HealthReport,
  type Ip,
  parseIp,
  type ShutOut,
  shutsOutDegraded,
} from '@krillmanager/core';
import { decideShutOut } from './decide-shut-out.ts';
import { degradedFaults } from './degraded-faults.ts';
import { noShutOuts } from './shut-out-memory.ts';

const [a, b, c] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp) as [Ip, Ip, Ip];
const nodeA: ShutOut = { kind: 'node', nodes: [a] };

type Change = Partial<HealthReport> | null;
const disk = (changes: object) => ({
  disks: [{ path: '/srv', strain: 0, waitsMs: 0, usualMs: 4, ...changes }],
});
const brick = (changes: object) => ({
  brick: { complete: true, aheadOf: [], runs: true, strain: 0, ...changes },
});
const stalled = disk({ strain: 9, waitsMs: 40_000 });
const healthy = {
  ...disk({}),
  ...brick({}),
  links: [],
  unheard: [],
  suspicions: [],
  drained: [],
  isManager: true,
};

/** @param changes of each node's report; null if it has none */
function pictureOf(changes: readonly Change[], more: Partial<HealthPicture> = {}): HealthPicture {
  const nodes = more.nodes ?? [a, b, c];
  const reports = nodes.flatMap((ip, at) =>
    changes[at] === null
      ? []
      : [[ip, { ...healthy, hasKrill: false, proposal: nodeA, ...changes[at] }] as const],
  );
  const usual = {
    isPaused: false,
    drained: [],
    managers: 3,
    bricks: nodes,
    isOn: true,
  };
  return { nodes, reports: new Map(reports), ...usual, ...more };
}
const decide = (...given: Parameters<typeof pictureOf>) =>
  decideShutOut(pictureOf(...given), noShutOuts, 0);

test.each<[string, readonly Change[], ShutOut | null]>([
  ['a stalled disk', [stalled], nodeA],
  ['a disk that is much slower than the others', [disk({ usualMs: 400 })], nodeA],
  ['a hanging brick', [brick({ strain: 8 })], { kind: 'brick', nodes: [a] }],
  ['a stalled disk whose brick is behind', [stalled, brick({ aheadOf: [a] })], nodeA],
  ['a spinning disk among fast ones', [disk({ usualMs: 60 })], null],
  ['slow disks everywhere', [900, 100, 400].map((usualMs) => disk({ usualMs })), null],
  ['a slow disk beside an unknown one', [disk({ usualMs: 400 }), disk({ usualMs: null })], null],
  ['a brick that is filled', [{ ...disk({ usualMs: 400 }), ...brick({ complete: false }) }], null],
])('the proposal for %s', (_, changes, proposal) => {
  expect(decide(changes).proposal).toEqual(proposal);
});

test.each<[string, readonly Change[], Partial<HealthPicture>]>([
  ['10.0.0.2 is down, or its agent does not report', [stalled, null], {}],
  [
    'the brick on 10.0.0.2 is not healed yet',
    [stalled, {}, brick({ aheadOf: [b] })],
    { arbiter: c },
  ],
  [
    'the brick on 10.0.0.2 is not healed yet',
    [{ ...stalled, ...brick({ aheadOf: [b] }) }],
    { arbiter: c },
  ],
  [
    'the state of the brick on 10.0.0.3 is not known',
    [stalled, {}, brick({ aheadOf: null })],
    { arbiter: c },
  ],
  ['10.0.0.3 is slow, too', [stalled, {}, disk({ strain: 3 })], {}],
  ['more than one node is affected', [stalled, stalled], {}],
  ['the brick on 10.0.0.2 is down', [stalled, brick({ runs: false })], {}],
  ['the brick on 10.0.0.2 is not healed yet', [stalled, brick({ complete: false })], {}],
  ['an agent has just started', [stalled], { isPaused: true, isPauseAssumed: true }],
  ['the cluster is paused', [stalled], { isPaused: true }],
  ['a cluster of fewer than three nodes cannot spare one', [stalled], { nodes: [a] }],
  ['a cluster of fewer than three nodes cannot spare one', [stalled], { nodes: [a, b] }],
  ['the volume would lose its quorum', [stalled], { bricks: [a, b] }],
  ['the Swarm would lose its quorum', [stalled, { isManager: false }], {}],
  ['the other nodes are drained', [stalled], { drained: [b, c] }],
  ['storage.shutOutDegraded is off', [stalled], { isOn: false }],
])('a node with a stalled disk stays, and status says: %s', (why, changes, more) => {
  const decision = decide(changes, more);
  expect(decision).toMatchObject({ proposal: null, shutOut: null, unfit: [] });
  expect(degradedFaults(decision)[0]?.what).toBe(
    `the disk of 10.0.0.1 has not finished a write for 40 s (/srv). Changes may wait, and nothing is shut out: ${why}`,
  );
});

test.each<[string, readonly Change[]]>([
  ['the brick on 10.0.0.3 is not healed yet', [brick({ aheadOf: [c] })]],
  ['the brick on 10.0.0.2 is not healed yet', [{}, {}, brick({ aheadOf: [b] })]],
  ['the state of the brick on 10.0.0.2 is not known', [{}, brick({ aheadOf: null })]],
])('a slow disk stays while %s, but a stalled one lets no heal end', (why, [own, ...others]) => {
  expect(decide([{ ...own, ...disk({ usualMs: 400 }) }, ...others]).whyNot).toBe(why);
  expect(decide([{ ...own, ...stalled }, ...others]).shutOut).toEqual(nodeA);
});

test('nothing is shut out until the other healthy node proposes it, too', () => {
  expect(decide([stalled, {}, { proposal: null }]).shutOut).toBeNull();
  expect(decide([{ ...stalled, proposal: null }])).toMatchObject({ shutOut: nodeA, unfit: [a] });
});

test('the wait doubles with each relapse, and is short again after a healthy hour', () => {
  let [memory, nowMs] = [noShutOuts, 0];
  const waitAfterStall = (): number => {
    const failedAtMs = nowMs;
    ({ memory } = decideShutOut(pictureOf([stalled]), memory, nowMs));
    while (memory.held !== null) {
      nowMs += 10_000;
      ({ memory } = decideShutOut(pictureOf([]), memory, nowMs));
    }
    return (nowMs - failedAtMs) / 1000;
  };
  const waits = Array.from({ length: 9 }, waitAfterStall);
  expect(waits).toEqual([20, 40, 80, 160, 320, 640, 1280, 1800, 1800]);
  nowMs += 3_600_000;
  expect(waitAfterStall()).toBe(20);
});

test('a shut-out ends if the key is switched off, but not if its node falls silent', () => {
  const { memory } = decide([stalled]);
  const later = (...given: Parameters<typeof pictureOf>) =>
    decideShutOut(pictureOf(...given), memory, 60_000).shutOut;
  expect(later([null])).toEqual(nodeA);
  expect(later([stalled], { isOn: false })).toBeNull();
});

test('status shows one cause, and hides no fault of another node', () => {
  const [cause] = degradedFaults(decide([stalled]));
  const docker = fault('docker-down', 'Docker does not answer', '');
  const found = [a, b, c].flatMap((node) => [
    { ...(cause ?? docker), node },
    ...(node === b ? [] : [{ ...docker, node }]),
  ]);
  expect(foldFaults(found).map(({ code, nodes }) => [code, nodes])).toEqual([
    ['disk-stalls', [a]],
    ['docker-down', [c]],
  ]);
});

test.each([
  { formedWith: 3, shutOutDegraded: undefined, isOn: false },
  { formedWith: 3, shutOutDegraded: true, isOn: true },
  { formedWith: 4, shutOutDegraded: undefined, isOn: true },
  { formedWith: 4, shutOutDegraded: false, isOn: false },
])('defaults $formedWith and the key $shutOutDegraded give $isOn', (row) => {
  const storage = { shutOutDegraded: row.shutOutDegraded } as ClusterSettings['storage'];
  expect(shutsOutDegraded({ storage, defaultsVersion: row.formedWith })).toBe(row.isOn);
});

test.each<[string, readonly Change[], Ip]>([
  ['the other data brick is current', [stalled, brick({ aheadOf: [a, c] })], c],
  ['it is the arbiter', [stalled, brick({ aheadOf: [c] })], a],
])('with an arbiter, a stalled node is shut out if %s', (_, changes, arbiter) => {
  expect(decide(changes, { arbiter }).shutOut).toEqual(nodeA);
});

test('a shut-out ends if the arbiter then reports that it has taken the only current data', () => {
  const { memory } = decide([stalled], { arbiter: c });
  const picture = pictureOf([stalled, {}, brick({ aheadOf: [b] })], { arbiter: c });
  expect(decideShutOut(picture, memory, 1000).shutOut).toBeNull();
});

const five = [a, b, c, parseIp('10.0.0.4'), parseIp('10.0.0.5')];
const worker = { brick: null, isManager: false };

test.each<[string, Change]>([
  ['is down', null],
  ['is slow', { ...worker, ...disk({ strain: 3 }) }],
  ['stalls, too', { ...worker, ...stalled }],
])('a drained node without a brick or a vote in the Swarm has no veto if it %s', (_, change) => {
  const shape = { nodes: five, bricks: [a, b, c], drained: five.slice(4) };
  expect(decide([stalled, {}, {}, worker, change], shape).shutOut).toEqual(nodeA);
});

test.each<[readonly Change[], ShutOut | null]>([
  [[stalled, null], nodeA],
  [[stalled, brick({ complete: false })], nodeA],
  [[stalled, null, null], null],
  [[stalled, null, brick({ complete: false })], null],
  [[stalled, null, { proposal: null }], null],
])('of five bricks and managers, three complete ones have to stay: %#', (changes, shutOut) => {
  expect(decide(changes, { nodes: five, managers: 5 }).shutOut).toEqual(shutOut);
});

test('each node and each link has its own count of relapses', () => {
  let [memory, nowMs] = [noShutOuts, 0];
  const waitAfter = (proposal: ShutOut, change: Change): number => {
    const reports = [{ ...change, proposal }, { proposal }, { proposal }];
    const decision = decideShutOut(pictureOf(reports), memory, nowMs);
    nowMs += decision.endsInMs;
    ({ memory } = decideShutOut(pictureOf([]), decision.memory, nowMs));
    return decision.endsInMs / 1000;
  };
  const stall = () => waitAfter(nodeA, stalled);
  const cut = (to: Ip) =>
    waitAfter({ kind: 'link', nodes: [a, to] }, { links: [{ to, strain: 9, isAnswering: false }] });
  expect([stall(), stall(), cut(b), cut(c), cut(b), stall()]).toEqual([20, 40, 20, 20, 40, 80]);
});

test('a stalled node that may run Krill is not ignored for another one', () => {
  const changes = [stalled, {}, {}, worker, { ...worker, ...stalled }];
  expect(decide(changes, { nodes: five, bricks: [a, b, c] }).shutOut).toBeNull();
});

test('the slow disk of a node without a brick does not hide a slow brick', () => {
  const slowDisk = disk({ usualMs: 400 });
  const changes = [slowDisk, {}, {}, worker, { ...worker, ...slowDisk }];
  expect(decide(changes, { nodes: five, bricks: [a, b, c] }).shutOut).toEqual(nodeA);
});
