import { expect, test } from '@jest/globals';
import { type ContainerState, mebibyte, type VolumeState } from '@krillmanager/core';
import { tryTasks } from '@krillmanager/tasks/testing/try-tasks';
import { watchVolumeClient } from './volume-client.ts';

const limitBytes = 1024 * mebibyte;
const usual = {
  usedMiB: 720,
  runsKrill: true,
  isSwarmQuick: false,
  isPaused: false,
  isLocked: false,
  hasGlusterd: true,
  hasLeader: true,
  mountFails: false,
  status: {} as object | null,
};

async function lookAt(change: Partial<typeof usual>) {
  const node = { ...usual, ...change };
  const calls: string[] = [];
  let nowMs = 1000;
  const container = (name: string) =>
    ({ name, id: `${name}-${nowMs}`, running: true, startedAtMs: nowMs++ }) as ContainerState;
  let [krills, krillsync] = [node.runsKrill ? [container('krill')] : [], container('krillsync')];
  let ownIp: string | undefined;
  const tried = tryTasks(watchVolumeClient, {
    clock: {
      now: () => nowMs,
      sleep: async () => {
        calls.push('the services start');
        [krills, krillsync] = [[container('krill')], container('krillsync')];
      },
    },
    volumeLock: () => ({
      tryLock: async () =>
        node.isLocked
          ? { held: false, holder: { command: 'init' } }
          : { held: true, release: async () => calls.push('unlock') },
    }),
    agents: {
      status: async (ip) => {
        ownIp ??= ip;
        const parts = krills.map((krill) => ({ ...krill, healthy: true }));
        const own = { volumeClient: {}, leadsSwarm: node.hasLeader, parts };
        return (ip === ownIp ? own : node.status && { ...own, ...node.status }) as never;
      },
    },
    pool: { volume: async () => (node.hasGlusterd ? ({} as VolumeState) : Promise.reject()) },
    containers: { singletons: async () => krills, list: async () => [krillsync] },
    mount: {
      unmount: async () => void calls.push('unmount'),
      mount: async () => {
        if (node.mountFails) throw new Error('no quorum');
        calls.push('mount');
        node.usedMiB = 20;
      },
    },
    storage: { readClientMemory: async () => ({ bytes: node.usedMiB * mebibyte, limitBytes }) },
    krill: {
      stop: async () => {
        calls.push('stop Krill');
        krills = node.isSwarmQuick && calls.length === 1 ? [container('krill')] : [];
      },
    },
  });
  tried.actions.isPaused = node.isPaused;
  await tried.poll();
  return { calls, notes: tried.notes, status: tried.status, events: tried.actions.recorded };
}

const remount = ['unmount', 'mount'];
const end = ['the services start', 'unlock'];

test('a client below 70 % of its limit is only reported', async () => {
  const volumeClient = { bytes: 700 * mebibyte, limitBytes };
  const expected = { calls: [], notes: [], status: { volumeClient }, events: [] };
  expect(await lookAt({ usedMiB: 700 })).toEqual(expected);
});

test.each<[string, Partial<typeof usual>, readonly string[]]>([
  ["on Krill's node", {}, ['stop Krill', ...remount, ...end]],
  ['beside a dead node', { status: null }, ['stop Krill', ...remount, ...end]],
  ['on another node', { runsKrill: false }, [...remount, ...end]],
  [
    'if the next Krill gets the former mount',
    { isSwarmQuick: true },
    ['stop Krill', ...remount, 'stop Krill', ...end],
  ],
])('a remount %s keeps the lock until the services are back', async (_where, change, calls) => {
  const status = { volumeClient: { bytes: 20 * mebibyte, limitBytes } };
  expect(await lookAt(change)).toEqual({ calls, notes: [], status, events: ['volume-remount'] });
});

test.each<[string, Partial<typeof usual>]>([
  ['that action is paused', { isPaused: true }],
  ['"init" is changing the cluster', { isLocked: true }],
  ['glusterd does not answer', { hasGlusterd: false }],
  ['the Swarm has no leader', { hasLeader: false }],
])('Krill and the mount stay, and a note says: %s', async (why, change) => {
  const { calls, notes, events } = await lookAt(change);
  expect([calls.filter((call) => call !== 'unlock'), events]).toEqual([[], []]);
  expect(notes).toEqual([expect.stringMatching(`uses 720 of its 1024 MiB.* waits, .*${why}`)]);
});

test('a mount that fails releases the lock', async () => {
  expect((await lookAt({ mountFails: true })).calls).toEqual(['stop Krill', 'unmount', 'unlock']);
});
