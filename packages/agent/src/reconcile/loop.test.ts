import { expect, test } from '@jest/globals';
import { type Clock, fault } from '@krillmanager/core';
import type { LocalStore } from '@krillmanager/host';
import { newAttempts } from './attempts.ts';
import {
  describeTick,
  failureOf,
  isFailure,
  loopWatchdog,
  pauseAfter,
  runLoop,
  type Tick,
} from './loop.ts';
import type { NodePorts } from './node-ports.ts';
import type { View } from './view.ts';
import { WakeUp } from './wake-up.ts';

const failed = [{ what: 'starting nginx', error: 'port 80 is taken' }];
const view = (tried: View['attempts']): View => ({ attempts: tried }) as View;
const tried = (failures: View['attempts']['failed']): View['attempts'] => ({
  failed: failures,
  startedAgoMs: {},
  restartedAgoMs: {},
  catchUpAgoMs: {},
});
const tick = (change: Partial<Tick>): Tick => ({
  view: view(tried([])),
  action: { do: 'rest' },
  error: null,
  ...change,
});

test.each<[string, Tick, string, number]>([
  ['at rest', tick({}), 'nothing to do', 10_000],
  ['waiting', tick({ action: { do: 'wait', for: 'a token' } }), 'waiting for a token', 1000],
  ['done', tick({ action: { do: 'mount' } }), 'mounting the volume', 0],
  [
    'failed',
    tick({ action: { do: 'mount' }, error: 'no' }),
    'mounting the volume failed: no',
    4000,
  ],
  [
    'only a failed action is left: it is logged, and retried later',
    tick({ view: view(tried(failed)) }),
    'starting nginx failed: port 80 is taken',
    4000,
  ],
  [
    'done, while something else has failed',
    tick({ view: view(tried(failed)), action: { do: 'mount' } }),
    'mounting the volume',
    0,
  ],
])('a tick: %s', (_what, done, doing, pauseMs) => {
  expect(describeTick(done)).toBe(doing);
  expect(pauseAfter(done, isFailure(done) ? 3 : 0)).toBe(pauseMs);
});

test('a failed observation is logged, and the loop backs off', async () => {
  const doings: string[] = [];
  const slept: number[] = [];
  let moves = 0;
  const load = async () => JSON.parse('{"id":');
  await runLoop({
    ports: {} as NodePorts,
    store: { load } as unknown as LocalStore,
    clock: { now: () => 0, sleep: async (ms) => void slept.push(ms) },
    wakeUp: new WakeUp(),
    onProgress: () => {
      moves += 1;
    },
    onTick: ({ view }, doing) => void doings.push(`${view} ${doing}`),
    isStopped: () => doings.length === 3,
  });
  expect(moves).toBe(2 * doings.length);
  const output =
    'null looking at this node failed: reading what is stored on this node: Unexpected end';
  for (const doing of doings) expect(doing).toContain(output);
  expect(slept.reduce((sum, ms) => sum + ms)).toBeGreaterThan(0.9 * (1000 + 2000 + 4000));
});

test('a loop without progress for eleven minutes is hung', () => {
  let now = 5_000_000;
  const watch = loopWatchdog(() => now);
  now += 660_000;
  expect(watch.isHung()).toBe(false);
  now += 1;
  expect(watch.isHung()).toBe(true);
  watch.onProgress();
  expect(watch.isHung()).toBe(false);
});

/** Wakes each sleeper on request, and records how long each wanted to sleep. */
function clockInHand() {
  const sleeping: { readonly ms: number; readonly wake: () => void }[] = [];
  const clock: Clock = {
    now: () => 0,
    sleep: (ms) => new Promise((resolve) => sleeping.push({ ms, wake: resolve })),
  };
  return { clock, sleeping };
}

const settled = async (promise: Promise<void>): Promise<boolean> => {
  let done = false;
  void promise.then(() => {
    done = true;
  });
  await new Promise((resolve) => setImmediate(resolve));
  return done;
};

test('without a request it sleeps for the given time', async () => {
  const { clock, sleeping } = clockInHand();
  const pause = new WakeUp().pause(5000, clock);
  sleeping[0]?.wake();
  expect(await settled(pause)).toBe(false);
  expect(sleeping.map(({ ms }) => ms)).toEqual([250, 4750]);
  sleeping[1]?.wake();
  expect(await settled(pause)).toBe(true);
});

test('a request during the sleep ends it', async () => {
  const { clock, sleeping } = clockInHand();
  const wakeUp = new WakeUp();
  const pause = wakeUp.pause(5000, clock);
  sleeping[0]?.wake();
  await settled(pause);
  wakeUp.request();
  expect(await settled(pause)).toBe(true);
});

test('with constant requests it sleeps a quarter of a second', async () => {
  const { clock, sleeping } = clockInHand();
  const wakeUp = new WakeUp();
  wakeUp.request();
  const pause = wakeUp.pause(5000, clock);
  wakeUp.request();
  expect(await settled(pause)).toBe(false);
  sleeping[0]?.wake();
  expect(await settled(pause)).toBe(true);
  expect(sleeping).toHaveLength(1);
});

test('a request before one sleep does not shorten the next one', async () => {
  const { clock, sleeping } = clockInHand();
  const wakeUp = new WakeUp();
  wakeUp.request();
  const first = wakeUp.pause(5000, clock);
  sleeping[0]?.wake();
  await first;
  const second = wakeUp.pause(5000, clock);
  sleeping[1]?.wake();
  expect(await settled(second)).toBe(false);
});

test('a short sleep stays short', async () => {
  const { clock, sleeping } = clockInHand();
  const pause = new WakeUp().pause(0, clock);
  expect(sleeping[0]?.ms).toBe(0);
  sleeping[0]?.wake();
  expect(await settled(pause)).toBe(true);
});

test.each([
  [200, 800],
  [9000, 1500],
])('after a tick of %d ms, requests shorten the pause to %d ms', (pollMs, pauseMs) => {
  const { clock, sleeping } = clockInHand();
  void new WakeUp().pause(5000, clock, pollMs);
  expect(sleeping[0]?.ms).toBe(pauseMs);
});

test("a failed action's damaged record is still reported while the loop rests", () => {
  const damage = fault('record-damaged', 'a.json is damaged', 'correct it');
  const attempts = newAttempts(() => 0);
  attempts.recordAction({ do: 'mount' }, damage.what, damage);
  const afterFailure = view(attempts.history());
  expect(failureOf(tick({ view: afterFailure }))?.recordFault).toBe(damage);
  expect(failureOf(tick({ view: afterFailure, action: { do: 'mount' }, error: 'no' }))).toEqual({
    what: 'mounting the volume',
    error: 'no',
  });
});
