import { expect, test } from '@jest/globals';
import { cluster } from '@krillmanager/core/testing/three-nodes';
import { desired } from '../testing/observations.ts';
import { clusterHandlers } from './cluster.ts';

/** @returns when each path was created, if the third brick connects at `connectsAtMs` */
async function found(connectsAtMs: number, more = {}) {
  let nowMs = 0;
  const created: string[] = [];
  const create = async (path: string) => void created.push(`${path} at ${nowMs}`);
  const ports = {
    files: { read: async () => null, directory: create, write: create },
    mount: { connectedBricks: async () => (nowMs < connectsAtMs ? ['a', 'b'] : ['a', 'b', 'c']) },
    clock: {
      now: () => nowMs,
      sleep: async (ms: number) => {
        nowMs += ms;
      },
    },
  };
  const settings = { ...desired.settings, ...more };
  const context = { ports, desired: { ...desired, settings }, progress: () => undefined } as never;
  await clusterHandlers['cluster.found'].apply({ kind: 'cluster.found', cluster }, context);
  return created;
}

const allAt = (ms: number) =>
  ['nodes', 'requests', 'status', 'cluster.json'].map((path) => `${path} at ${ms}`);

test('the directories that all agents write to exist before any agent sees the cluster', async () => {
  expect(await found(0)).toEqual(allAt(0));
});

test('nothing is written until the mount is connected to the last brick', async () => {
  expect(await found(3000)).toEqual(allAt(3000));
});

test('a brick that stays away delays the founding, but does not stop it', async () => {
  expect(await found(Number.POSITIVE_INFINITY)).toEqual(allAt(20_000));
});

test('a mirror has no volume to prepare', async () => {
  expect(await found(Number.POSITIVE_INFINITY, { publication: { mode: 'mirror' } })).toEqual([
    'cluster.json at 0',
  ]);
});
