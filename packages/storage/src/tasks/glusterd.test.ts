import { expect, test } from '@jest/globals';
import { hostName, type NodeFacts, parseIp } from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { restartGlusterd } from './glusterd.ts';

const nodes = ['10.55.0.1', '10.55.0.2', '10.55.0.3'].map(parseIp);

function keeperOf(given: object) {
  const state = { failed: false, idle: false, damaged: false, silent: null, drained: [], ...given };
  const done: string[] = [];
  const online: { host: string; path: string }[] = [];
  let now = 0;
  const glusterd = {
    hasFailed: async () => state.failed,
    hasDamagedPeers: async () => state.damaged,
    writePeers: async (peers: readonly { uuid: string }[]) =>
      void done.push(peers.map(({ uuid }) => uuid).join()),
    restart: async () => void done.push(`restart at ${now / 1000}`),
  };
  const facts = async (ip: string) =>
    ip === state.silent ? null : ({ glusterUuid: `id of ${ip}` } as NodeFacts);
  const keeper = tryTasks(restartGlusterd, {
    glusterd,
    pool: { onlineBricks: async () => online },
    agents: { facts },
    clock: { now: () => now },
  });
  const pass = async (seconds: number) => {
    for (const end = now + seconds * 1000; now < end; now += 1000) {
      const localState = { settings: { nodes, drained: state.drained } };
      keeper.changeStorage({ isBrickDown: state.idle });
      await keeper.poll({ localState, addresses: [nodes[0]] } as unknown as NodeView);
    }
  };
  return { state, online, done, pass, keeper };
}

test('a failed glusterd is started at once, and less often if it goes on failing', async () => {
  const { done, pass } = keeperOf({ failed: true });
  await pass(80);
  expect(done).toEqual([0, 10, 30, 70].map((at) => `restart at ${at}`));
});

test('a copy gets time to start, before its glusterd is restarted', async () => {
  const { state, done, pass } = keeperOf({ idle: true });
  await pass(10);
  state.idle = false;
  await pass(1);
  state.idle = true;
  await pass(16);
  expect(done).toEqual(['restart at 26']);
});

test('a copy that runs again is not ended because of an older report', async () => {
  const { online, done, pass } = keeperOf({ idle: true });
  await pass(20);
  online.push({ host: hostName(parseIp('10.55.0.1')), path: '/brick' });
  await pass(60);
  expect(done).toEqual(['restart at 15']);
});

test('nothing is started on a drained node', async () => {
  const { done, pass } = keeperOf({ failed: true, idle: true, drained: [nodes[0]] });
  await pass(60);
  expect(done).toEqual([]);
});

test('damaged peer files are written only when all peers have said who they are', async () => {
  const { state, done, pass, keeper } = keeperOf({ failed: true, damaged: true, silent: nodes[2] });
  await pass(1);
  expect(done).toEqual([]);
  expect(keeper.faults).toMatchObject([
    { code: 'glusterd-fails', what: expect.stringContaining('10.55.0.3 does not answer') },
  ]);
  state.silent = null;
  await pass(10);
  expect(done).toEqual(['id of 10.55.0.2,id of 10.55.0.3', 'restart at 10']);
  expect(keeper.faults).toEqual([]);
});
