import { expect, test } from '@jest/globals';
import type { Glusterd, PoolPeer, StoragePool, VolumeState } from '@krillmanager/core';
import { poolExit } from './leave-steps.ts';

const here = 'km-10-0-0-3';
const peer = (connected: boolean): PoolPeer => ({
  uuid: 'u',
  hosts: ['10.0.0.1', 'one'],
  state: 'member',
  connected,
});

/** The volumes, each with the hosts of its bricks. */
const exitOf = (peers: readonly PoolPeer[] | null, volumes: Readonly<Record<string, string[]>>) =>
  poolExit({
    glusterd: {
      isPooled: async () => peers?.length !== 0,
      volumes: async () => Object.keys(volumes),
    } as unknown as Glusterd,
    pool: {
      peers: async () => peers ?? Promise.reject(new Error('no answer')),
      volume: async (name: string) =>
        ({
          name,
          bricks: volumes[name]?.map((host) => ({ host, path: '/brick' })),
        }) as unknown as VolumeState,
    } as unknown as StoragePool,
  });

test.each([
  ['is in none', [], {}, false, null],
  ['was put into one', [peer(true)], {}, true, 'it leaves the storage pool of 10.0.0.1: '],
  ['has no copy', [peer(true)], { krillmanager: ['km-10-0-0-1'], a: ['one'] }, true, 'it leaves'],
  ['was removed without its knowing', [peer(false)], { krillmanager: [here] }, true, 'it leaves'],
  [
    'has a copy that is in use',
    [peer(true)],
    { krillmanager: [here] },
    false,
    '"krillmanager init"',
  ],
  ['holds data of others', [peer(false)], { a: ['one', here] }, false, 'data of the volume a: '],
  ['cannot tell', null, {}, false, 'systemctl start glusterd'],
])('a server that %s', async (_what, peers, volumes, leaves, explanation) => {
  const exit = await exitOf(peers, volumes);
  expect(exit.leaves).toBe(leaves);
  if (explanation === null) expect(exit.explanation).toBeNull();
  else expect(exit.explanation).toContain(explanation);
});
