import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { parseIp } from '@krillmanager/core';
import { seeded } from '@krillmanager/testkit/random';
import type { Stamps } from '../brick/stamps.ts';
import { judgeStamps, noStamps } from './judge-stamps.ts';

const [a, b, c] = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map((ip) => parseIp(ip)) as [Ip, Ip, Ip];

function threeBricks() {
  const disks = new Map<Ip, Record<string, Stamps>>();
  const state = {
    nowMs: 1000,
    up: [a, b, c],
    ahead: [] as Ip[],
    isBooting: false,
    arbiter: null as Ip | null,
  };
  const check = (self: Ip) => {
    const peers = state.up
      .filter((ip) => ip !== self)
      .map((ip) => ({
        ip,
        ours: disks.get(self)?.[ip] ?? noStamps,
        theirs: {
          ...(disks.get(ip)?.[self] ?? noStamps),
          isBooting: state.isBooting,
          hasData: ip !== state.arbiter,
          isAhead: self === a && state.ahead.includes(ip),
        },
      }));
    const { stamps, ...verdict } = judgeStamps(peers, {
      hasData: self !== state.arbiter,
      isBooting: state.isBooting,
      hasSilentPeer: peers.length < 2,
      nowMs: state.nowMs++,
    });
    disks.set(self, { ...disks.get(self), ...stamps });
    return verdict;
  };
  /** All that are up check a few times. @returns who heals whom */
  const run = () =>
    [1, 2, 3].flatMap(() => state.up.flatMap((ip) => check(ip).toHeal.map((other) => [ip, other])));
  const snapshot = (...nodes: Ip[]) => {
    const saved = new Map(disks);
    run();
    return () => {
      for (const ip of nodes) disks.set(ip, saved.get(ip) ?? {});
    };
  };
  run();
  return { disks, state, check, run, snapshot };
}

test('no order of checks, downtime, new disk or clock looks like a revert', () => {
  const { state, check, disks } = threeBricks();
  const random = seeded('stamps');
  for (let step = 0; step < 3000; step += 1) {
    state.nowMs = Math.round(random.between(2, 1_000_000));
    state.up = [a, b, c].filter(() => random.happens(0.7));
    if (random.happens(0.02)) disks.delete(random.pick([a, b, c]));
    expect(check(random.pick([a, b, c]))).toEqual({
      toHeal: [],
      isReverted: false,
      isAtRisk: false,
    });
  }
});

test('a reverted brick waits until both others have marked it, each time', () => {
  const { snapshot, check, run } = threeBricks();
  const revert = snapshot(c);
  for (const _ of ['once', 'again']) {
    revert();
    expect([check(c).isReverted, check(c).isReverted]).toEqual([true, true]);
    expect(run()).toEqual([
      [a, c],
      [b, c],
    ]);
    expect(check(c).isReverted).toBe(false);
  }
});

test('one newer brick heals two reverted ones, unless it has no data', () => {
  const { snapshot, state, run } = threeBricks();
  snapshot(b, c)();
  expect(run()).toEqual([
    [a, b],
    [a, c],
  ]);
  snapshot(b, c)();
  state.arbiter = a;
  expect(run()).toEqual([
    [b, a],
    [c, a],
  ]);
});

test('of snapshots from different times, the latest counts', () => {
  const { snapshot, run } = threeBricks();
  for (const revert of [snapshot(c), snapshot(b), snapshot(a)]) revert();
  expect(run()).toEqual([
    [a, b],
    [a, c],
    [b, c],
  ]);
});

test('a later snapshot of an abandoned history does not count', () => {
  const { snapshot, run } = threeBricks();
  const [earlier, later] = [snapshot(a, b, c), snapshot(c)];
  earlier();
  expect(run()).toEqual([]);
  later();
  expect(run()).toEqual([
    [a, c],
    [b, c],
  ]);
});

test.each([
  [
    'both others were reverted, it gives way',
    [b, c],
    true,
    [
      [b, a],
      [c, a],
    ],
  ],
  ['one was reverted and healed, nothing happens', [c], false, []],
])('if a brick was down while %s', (_, reverted, isAtRisk, heals) => {
  const { snapshot, state, check, run } = threeBricks();
  snapshot(...reverted)();
  state.up = [b, c];
  run();
  Object.assign(state, { up: [a, c], ahead: [b, c] });
  expect(check(a)).toMatchObject({ toHeal: [], isAtRisk: true });
  state.up = [a, b, c];
  expect(check(a)).toMatchObject({ toHeal: [], isAtRisk });
  expect(run()).toEqual(heals);
});

test.each([
  ['all boot together', { isBooting: true }, [b, c]],
  ['the third is an arbiter', { arbiter: c }, [b]],
])(
  'the newest brick saves its data if reverted ones have gone on, and %s',
  (_, change, reverted) => {
    const { snapshot, state, check } = threeBricks();
    snapshot(...reverted)();
    Object.assign(state, { ahead: [b, c], ...change });
    expect(check(a)).toEqual({ toHeal: [], isAtRisk: true, isReverted: true });
  },
);
