import { describe, expect, test } from '@jest/globals';
import { type Ip, minuteMs, parseIp } from '@krillmanager/core';
import {
  type Fitness,
  fitnessNow,
  ownFitness,
  type SeenNode,
  sharesTime,
  steadyFitness,
} from './fitness.ts';

const [a, b, c] = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp) as [Ip, Ip, Ip];
const well = (ip: Ip, change: Partial<SeenNode> = {}): SeenNode => ({
  ip,
  seen: true,
  volume: true,
  majority: true,
  skewMs: 0,
  ...change,
});

test.each<[string, readonly SeenNode[], readonly Fitness[]]>([
  ['all are well', [well(a), well(b), well(c)], ['ok', 'ok', 'ok']],
  ['one is not seen', [well(a), well(b, { seen: false }), well(c)], ['ok', 'lost-quorum', 'ok']],
  ['one sees too few', [well(a), well(b, { majority: false })], ['ok', 'lost-quorum']],
  ['one has no volume', [well(a), well(b, { volume: false })], ['ok', 'lost-volume']],
  [
    'a clock is ahead',
    [well(a), well(b, { skewMs: 30_001 }), well(c, { skewMs: -800 })],
    ['ok', 'wrong-clock', 'ok'],
  ],
  [
    'half a minute is borne',
    [well(a), well(b, { skewMs: 30_000 }), well(c, { skewMs: -30_000 })],
    ['ok', 'ok', 'ok'],
  ],
  [
    'our own clock is the wrong one',
    [well(a), well(b, { skewMs: minuteMs }), well(c, { skewMs: minuteMs + 900 })],
    ['wrong-clock', 'ok', 'ok'],
  ],
  [
    'of two clocks that are seen nobody knows which one is right',
    [well(a), well(b, { skewMs: minuteMs }), well(c, { seen: false })],
    ['ok', 'ok', 'lost-quorum'],
  ],
  [
    'an old reading of a clock is none',
    [well(a), well(b, { skewMs: minuteMs, seen: false }), well(c)],
    ['ok', 'lost-quorum', 'ok'],
  ],
])('%s', (_what, nodes, fitness) => {
  expect([...fitnessNow(nodes).values()]).toEqual(fitness);
});

test.each<[string, readonly SeenNode[], boolean]>([
  ['of one other', [well(a), well(b), well(c, { skewMs: minuteMs })], true],
  ['of nobody', [well(a), well(b, { skewMs: minuteMs }), well(c, { skewMs: -minuteMs })], false],
  ['of one that is not seen now', [well(a), well(b, { seen: false })], false],
  [
    'of two in five',
    [well(a), well(b), ...[c, c, c].map((ip) => well(ip, { seen: false }))],
    false,
  ],
])('our time is that %s', (_what, nodes, shared) => {
  expect(sharesTime(nodes)).toBe(shared);
});

describe('what lasts', () => {
  const at = (steady: ReturnType<typeof steadyFitness>, seconds: number, fitness: Fitness) =>
    steady(new Map([[a, fitness]]), seconds * 1000).get(a);

  test('a loss is reported after 30 s, a recovery after 5 s', () => {
    const steady = steadyFitness();
    expect(at(steady, 0, 'ok')).toBeUndefined();
    expect(at(steady, 5, 'ok')).toBe('ok');
    expect(at(steady, 6, 'lost-volume')).toBeUndefined();
    expect(at(steady, 12, 'ok')).toBeUndefined();
    expect(at(steady, 17, 'ok')).toBe('ok');
    expect(at(steady, 20, 'lost-volume')).toBeUndefined();
    expect(at(steady, 40, 'lost-quorum')).toBeUndefined();
    expect(at(steady, 50, 'lost-volume')).toBe('lost-volume');
    expect(at(steady, 51, 'ok')).toBeUndefined();
    expect(at(steady, 56, 'ok')).toBe('ok');
  });
});

const [self, other, third] = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp) as [Ip, Ip, Ip];
const node = (ip: Ip, change: Partial<SeenNode> = {}): SeenNode => ({
  ip,
  seen: true,
  volume: true,
  majority: true,
  skewMs: 0,
  ...change,
});
const ahead = { skewMs: 60_000 };
const away = { seen: false };

test.each<[string, readonly SeenNode[], unknown]>([
  ['all is well', [node(self), node(other), node(third)], null],
  ["another's clock is wrong", [node(self), node(other, ahead), node(third)], null],
  ['its clock is wrong', [node(self), node(other, ahead), node(third, ahead)], 'clock-wrong'],
  [
    'it sees nobody',
    [node(self, { majority: false }), node(other, away), node(third, away)],
    'node-cut-off',
  ],
  // Another part, which looks at the mount, reports this with its reason.
  ['it has no volume', [node(self, { volume: false }), node(other), node(third)], null],
])('a node reports why Krill cannot run there, after some time: %s', (_what, nodes, told) => {
  const fitness = ownFitness();
  const well = [node(self), node(other), node(third)];
  const at = (seconds: number, seen: readonly SeenNode[]): string | null =>
    fitness(seen, self, seconds * 1000)?.code ?? null;
  expect([at(0, well), at(10, nodes), at(39, nodes)]).toEqual([null, null, null]);
  const problem = at(40, nodes);
  expect(problem).toEqual(told);
  expect([at(41, well), at(46, well)]).toEqual([problem, null]);
});
