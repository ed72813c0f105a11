import { expect, jest, test } from '@jest/globals';
import { minuteMs } from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkGluster, checkMemoryAndClock } from './server-checks.ts';

test.each([
  ['differs from both others', [-5000, -5100], 100, true],
  ['differs from one of two others', [0, 5000], 100, false],
  ['differs from three of four others', [0, 5000, 5000, 5000], 100, true],
  ['gets late heartbeats', [-5000, -5000], 5000, false],
  ['is alone', [], 100, false],
])('the clock of a node that %s', async (_what, skews, seenMs, isNoted) => {
  const nodes = Object.fromEntries(
    skews.map((skewMs, at) => [at, { skewMs, seenMs, volume: true, manager: true }]),
  );
  const { after } = tryTasks(checkMemoryAndClock, {
    link: { seen: () => ({ majority: true, nodes }) },
    server: { memoryBytes: () => 2 ** 33 },
  });
  expect(await after(0)).toMatchObject({
    faults: [],
    notes: isNoted ? [expect.stringMatching(/clock of this server .* by 5 s/)] : [],
  });
});

test('a stopped glusterd is noted until it answers, and a running one is rarely asked', async () => {
  const peers = jest.fn(async () => []);
  const { after } = tryTasks(checkGluster, { pool: { peers }, storage: {} });
  for (const ms of [0, 4 * minuteMs]) await after(ms);
  expect(peers).toHaveBeenCalledTimes(1);
  peers.mockRejectedValueOnce(new Error('Connection failed'));
  expect((await after(minuteMs)).notes).toEqual([expect.stringContaining('start glusterd')]);
  expect((await after(10_000)).notes).toEqual([]);
});

test.each([
  ['broken', /cannot be read/],
  ['foreign', /has other data/],
  ['used', /^$/],
])('a %s brick is read only while it is down, and no disk stalls', async (state, note) => {
  const brickState = jest.fn(async () => state);
  const { after, changeStorage, setDegraded } = tryTasks(checkGluster, {
    pool: { peers: async () => [] },
    storage: { brickState },
  });
  await after(0);
  changeStorage({ health: 'down' });
  expect((await after(1000)).notes.join()).toMatch(note);
  setDegraded(true);
  await after(minuteMs);
  expect(brickState).toHaveBeenCalledTimes(1);
});
