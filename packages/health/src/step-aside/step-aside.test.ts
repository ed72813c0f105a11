import { expect, test } from '@jest/globals';
import { type ClusterSettings, parseIp, usualSettings } from '@krillmanager/core';
import { fakeActions } from '@krillmanager/core/testing/fake-actions';
import * as fc from 'fast-check';
import { newPeerTable } from '../peer-table.ts';
import { type StepAside, stepAside, stepAsideEveryMs } from './step-aside.ts';

const nodes = ['10.0.0.1', '10.0.0.2', '10.0.0.3'].map(parseIp);
const healthy = {
  session: 's',
  serial: 2,
  isStalled: false,
  problem: null as string | null,
  answers: true,
  isDrained: false,
  isHeard: true,
};
type State = Partial<typeof healthy>;
const frozen: State = { serial: 1, isStalled: true };
const hanging: State = { isStalled: true, answers: false };

/** Three nodes that ask each other. */
function clusterOf(stayCurrent = true) {
  const settings = {
    ...usualSettings,
    nodes,
    krill: { mode: 'own' },
    serving: { stayCurrent },
  } as unknown as ClusterSettings;
  const count = { nowMs: 0, requests: 0, renewals: 0 };
  const actions = fakeActions();
  const refuses = nodes.map(() => false);
  let states: readonly State[] = [];
  const stateOf = (at: number) => ({ ...healthy, ...states[at] });
  const watches: StepAside[] = nodes.map((self, at) =>
    stepAside({
      peerTable: newPeerTable(),
      node: () => ({ self, settings }),
      isDiskStalled: () => stateOf(at).isStalled,
      syncProblem: async () => stateOf(at).problem,
      askSelf: async () => {
        count.requests += 1;
        const { answers, isDrained, session, serial } = stateOf(at);
        return { answers, isSubstitute: answers && !isDrained, version: { session, serial } };
      },
      askPeer: async (ip) =>
        (stateOf(nodes.indexOf(ip)).isHeard && (await watches[nodes.indexOf(ip)]?.report())) ||
        null,
      applyRules: async (rules) => {
        count.renewals += 1;
        refuses[at] = rules.includes('reject');
      },
      monotonicMs: () => count.nowMs,
      actions,
    }),
  );
  /** @returns whether the first node refuses clients then */
  const after = async (seconds: number, ...next: readonly State[]) => {
    states = next;
    for (let ms = 0; ms < seconds * 1000; ms += stepAsideEveryMs) {
      count.nowMs += stepAsideEveryMs;
      await Promise.all(watches.map(({ check }) => check()));
      expect(refuses).toContain(false);
    }
    expect(watches.map(({ faults }) => faults().length > 0)).toEqual(refuses);
    return refuses[0];
  };
  return { after, count, actions };
}

test.each<[string, State]>([
  ['a frozen disk', frozen],
  ['a krillsync that fails', { serial: 1, problem: 'krillsync fails: no space left on device' }],
  ['a frozen disk and a former session', { session: 'old', serial: 9, isStalled: true }],
])('a node with %s steps aside after two minutes, until it is current', async (_what, state) => {
  const { after } = clusterOf();
  expect(await after(120, state)).toBe(false);
  expect(await after(3, state)).toBe(true);
  expect(await after(3, { ...state, isStalled: false, problem: null })).toBe(true);
  expect(await after(3)).toBe(false);
});

test.each([frozen, hanging])(
  'finishing an old update does not admit clients: %j',
  async (state) => {
    const { after } = clusterOf();
    const peer = { serial: 144 };
    await after(3, { ...state, serial: 1 });
    expect(await after(900, { ...state, serial: 1 }, peer, peer)).toBe(true);
    expect(await after(30, { serial: 2 }, peer, peer)).toBe(true);
    // In a busy repository, it may never have the newest serial.
    expect(await after(3, peer, { serial: 145 }, peer)).toBe(false);
  },
);

test('finishing an old update does not restart the two minutes', async () => {
  const { after } = clusterOf();
  const peer = { serial: 9 };
  await after(3, frozen);
  await after(90, frozen, peer, peer);
  expect(await after(30, { ...frozen, serial: 2 }, peer, peer)).toBe(false);
  expect(await after(3, { ...frozen, serial: 2 }, peer, peer)).toBe(true);
});

test('a node that reaches a new session need not reach the serials of the former one', async () => {
  const { after } = clusterOf();
  const first = { session: 't', serial: 1 };
  await after(150, frozen);
  expect(await after(3, frozen, first, first)).toBe(true);
  expect(await after(3, first, { ...first, serial: 2 }, first)).toBe(false);
});

test('a node that keeps up on a stalling disk keeps serving', async () => {
  const { after } = clusterOf();
  for (let serial = 1; serial < 20; serial += 1) {
    const peer = { serial: serial + 3 };
    expect(await after(30, { ...frozen, serial }, peer, peer)).toBe(false);
  }
});

test('a node whose requests hang steps aside at once, and renews that while the disk stalls', async () => {
  const { after, count } = clusterOf();
  expect(await after(3, hanging)).toBe(true);
  expect(await after(30, { isStalled: true })).toBe(true);
  expect(count.renewals).toBe(11);
  expect(await after(3)).toBe(false);
});

test.each<[string, State, State, State]>([
  ['is behind because of load or a hold', { serial: 1 }, {}, {}],
  ['is too busy to answer', { answers: false }, {}, {}],
  ['has a frozen disk, but is current', { isStalled: true }, {}, {}],
  ['hears no peer', frozen, { isHeard: false }, { isHeard: false }],
  ['has only a drained peer and a failing one', hanging, { isDrained: true }, { answers: false }],
  ['hangs like all others', hanging, hanging, hanging],
])('a node keeps serving if it %s', async (_what, ...states) => {
  expect(await clusterOf().after(600, ...states)).toBe(false);
});

test('an upgraded cluster keeps serving until the key is set', async () => {
  expect(await clusterOf(false).after(600, { ...frozen, ...hanging })).toBe(false);
});

test('a node admits clients while its peers are silent, and does not wait again afterwards', async () => {
  const { after } = clusterOf();
  await after(150, frozen);
  expect(await after(3, frozen, { isHeard: false }, { isHeard: false })).toBe(false);
  expect(await after(3, frozen)).toBe(true);
});

test('a healthy cluster makes no request and changes no firewall', async () => {
  const { after, count } = clusterOf();
  await after(600);
  expect(count).toMatchObject({ requests: 0, renewals: 0 });
});

test('no sequence of faults makes all nodes refuse', async () => {
  const state = fc.record({
    session: fc.constantFrom('s', 't'),
    serial: fc.integer({ min: 1, max: 3 }),
    isStalled: fc.boolean(),
    problem: fc.constantFrom(null, 'krillsync fails'),
    answers: fc.boolean(),
    isHeard: fc.boolean(),
  });
  const steps = fc.array(fc.tuple(fc.constantFrom(3, 130), state, state, state), { maxLength: 8 });
  const property = fc.property(steps, async (sequence) => {
    const { after } = clusterOf();
    for (const step of sequence) await after(...step);
  });
  await fc.assert(property, { seed: 69, numRuns: 150 });
});

test('a pause keeps a node from stepping aside, but does not bring it back', async () => {
  const { after, actions } = clusterOf();
  const refuses = [];
  for (const isPaused of [true, false, true]) {
    actions.isPaused = isPaused;
    refuses.push(await after(9, hanging));
  }
  expect([...refuses, await after(3)]).toEqual([false, true, true, false]);
  expect(actions.recorded).toEqual(['step-aside', 'step-back']);
});
