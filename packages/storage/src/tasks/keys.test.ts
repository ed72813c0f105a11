import { expect, test } from '@jest/globals';
import { dayMs, type KrillKey, minuteMs, rootOnly } from '@krillmanager/core';
import { jobDoes, tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { repairKeysJob } from '../jobs.ts';
import { keyStore } from '../keys/key-store.ts';
import { keyTasks } from './keys.ts';

async function nodeWith(hasDataBrick: boolean | null) {
  const state = {
    fingerprint: 'a',
    changedAt: 1,
    listings: 0,
    runs: 0,
    handovers: 0,
    lostKeys: [] as KrillKey[],
    restoredKeys: [] as KrillKey[],
    isGood: true,
  };
  const store = keyStore(new FakeHostFiles(), 'cluster', () => true);
  await store.offer('OLD', 'key');
  const tasks = tryTasks(keyTasks, {
    keys: {
      openStore: async () => store,
      brickFiles: {
        list: async () => {
          state.listings += 1;
          return ['NEW'];
        },
        read: async () => 'key',
      },
      changedAt: async () => state.changedAt,
      hasDataBrick: async () => hasDataBrick,
      fingerprint: async () => state.fingerprint,
      handOver: async () => {
        state.handovers += 1;
      },
    },
    jobs: jobDoes(repairKeysJob, async () => {
      state.runs += 1;
      return state.isGood
        ? { lostKeys: state.lostKeys, restoredKeys: state.restoredKeys, isRestartDue: false }
        : null;
    }),
  });
  await tasks.poll();
  await tasks.after(minuteMs / 2);
  return { state, store, tasks };
}

test.each([
  [true, ['NEW', 'OLD'], 1, 0],
  [false, ['OLD'], 0, 1],
  [null, ['OLD'], 0, 0],
])(
  'with a data brick: %s, a node stores %j, checks %i times, and hands over %i times',
  async (hasDataBrick, ids, runs, handovers) => {
    const { state, store } = await nodeWith(hasDataBrick);
    expect([await store.list(), state.runs, state.handovers]).toEqual([ids, runs, handovers]);
  },
);

test('the keys are listed twice after each change of their directory', async () => {
  const { state, tasks } = await nodeWith(true);
  const listingsAfterMinute = async () => {
    for (let round = 0; round < 6; round += 1) await tasks.after(10_000);
    return state.listings;
  };
  expect(await listingsAfterMinute()).toBe(2);
  state.changedAt = 2;
  expect(await listingsAfterMinute()).toBe(4);
});

test('a node without the volume stores a damaged key again', async () => {
  const local = new FakeHostFiles();
  const store = keyStore(local, 'cluster', (_id, text) => text === 'key');
  await store.offer('NEW', 'key');
  await local.write(`${store.directory}/NEW`, 'damaged', rootOnly);
  const tasks = tryTasks(keyTasks, {
    keys: {
      openStore: async () => store,
      brickFiles: { list: async () => ['NEW'], read: async () => 'key' },
      hasDataBrick: async () => true,
      changedAt: async () => 1,
      fingerprint: async () => 'a',
    },
  });
  await tasks.poll({ volume: null });
  expect(await store.read('NEW')).toBe('key');
});

test('the job runs within two minutes of a change, and otherwise once a day', async () => {
  const { state, tasks } = await nodeWith(true);
  const runsAfter = async (ms: number) => (await tasks.after(ms)) && state.runs;
  expect(await runsAfter(dayMs / 2)).toBe(1);
  state.fingerprint = 'b';
  expect([
    await runsAfter(2 * minuteMs),
    await runsAfter(dayMs / 2),
    await runsAfter(dayMs / 2),
  ]).toEqual([2, 2, 3]);
});

test('a lost key stays a fault while the brick is behind, and ends with its CA', async () => {
  const { state, tasks } = await nodeWith(true);
  Object.assign(state, { fingerprint: 'b', lostKeys: [{ id: 'AB12', owner: 'ca', ca: 'x' }] });
  const lost = [
    { code: 'key-lost', what: 'no running node has an intact copy of the key AB12 of CA x' },
  ];
  expect((await tasks.after(2 * minuteMs)).faults).toMatchObject(lost);
  Object.assign(state, { isGood: false, lostKeys: [] });
  expect((await tasks.after(6 * minuteMs)).faults).toMatchObject(lost);
  state.isGood = true;
  expect((await tasks.after(2 * minuteMs)).faults).toEqual([]);
});

test('a key that vanishes again after its repair is put back again, and is a fault until it stays', async () => {
  const { state, tasks } = await nodeWith(true);
  Object.assign(state, {
    fingerprint: 'without',
    restoredKeys: [{ id: 'AB12', owner: 'repository' }],
  });
  expect((await tasks.after(2 * minuteMs)).faults).toEqual([]);
  expect((await tasks.after(2 * minuteMs)).faults).toMatchObject([{ code: 'key-lost' }]);
  Object.assign(state, { fingerprint: 'with', restoredKeys: [] });
  expect([(await tasks.after(2 * minuteMs)).faults, state.runs]).toEqual([[], 4]);
});
