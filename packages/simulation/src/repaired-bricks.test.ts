import { expect, test } from '@jest/globals';
import { hostName, type Ip, paths, volumeName } from '@krillmanager/core';
import { addresses, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];

const init = (world: FakeWorld) => initWith(world, nodes);

test.each<readonly [string, readonly Ip[], { readonly lost: boolean }]>([
  ['whose process has ended', [h3], { lost: false }],
  ['whose disk was replaced', [h3], { lost: true }],
  ['of this server', [h1], { lost: true }],
  ['beside another, so that nobody can read the volume', [h2, h3], { lost: false }],
])('init brings back a copy %s, and has nothing to do then', async (_what, ended, damage) => {
  const world = freshWorld({ nodes: 3 });
  await init(world);
  for (const ip of ended) {
    world.cluster.pools.endBrick({ host: hostName(ip), path: paths.brick }, damage);
  }
  expect(await init(world)).toBeGreaterThan(0);
  expect(await world.at(h1).machine.pool.onlineBricks(volumeName)).toHaveLength(3);
  expect(await init(world)).toBe(0);
});

test.each([
  [3, '4'],
  // GlusterFS refuses the option there.
  [1, undefined],
])('a new volume with %i copies has %s threads for healing', async (count, threads) => {
  const world = freshWorld({ nodes: count });
  await initWith(world, addresses(count));
  const volume = await world.at(h1).machine.pool.volume(volumeName);
  expect(volume?.options['cluster.shd-max-threads']).toBe(threads);
  expect(volume?.options['performance.least-prio-threads']).toBe(threads && '16');
});
