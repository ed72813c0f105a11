import { expect, test } from '@jest/globals';
import {
  granularHealOption,
  type Ip,
  onVolume,
  readableToAll,
  volumeName,
} from '@krillmanager/core';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1, , h3] = nodes as unknown as [Ip, Ip, Ip];
const warning = 'a brick heals slowly';
const accepted = { more: { storage: { fastHeal: true } } };
const optionsOf = async (world: FakeWorld) =>
  (await world.at(h1).machine.pool.volume(volumeName))?.options ?? {};

async function grownWorld(changes: object = {}): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 3 });
  await initWith(world, [h1]);
  const { files } = world.at(h1);
  const settings = { ...JSON.parse((await files.read(onVolume.settings)) ?? ''), ...changes };
  await files.write(onVolume.settings, JSON.stringify(settings), readableToAll);
  await initWith(world, nodes);
  return world;
}

test('a grown cluster has the volume options of a new one', async () => {
  const world = await grownWorld();
  expect(await optionsOf(world)).toEqual(await optionsOf(await formedWorld(3)));
  expect(await initWith(world, nodes)).toBe(0);
  expect((await krillmanager(world, h1, 'init')).stderr).not.toContain(warning);
});

test("an older cluster gets them with the key, and keeps its operator's own value", async () => {
  const world = await grownWorld({ defaultsVersion: 4 });
  const threads = { 'cluster.shd-max-threads': '8' };
  await world.at(h1).machine.pool.setOptions(volumeName, threads);
  await krillmanager(world, h1, 'init');
  expect((await optionsOf(world))[granularHealOption]).toBeUndefined();
  await initWith(world, nodes, accepted);
  expect(await optionsOf(world)).toEqual({
    ...(await optionsOf(await formedWorld(3))),
    ...threads,
  });
});

test('granular heal waits while a node is down, and init says so', async () => {
  const world = await grownWorld({ defaultsVersion: 4 });
  world.at(h3).machine.host.powerOff();
  await initWith(world, nodes, accepted);
  expect((await optionsOf(world))[granularHealOption]).toBeUndefined();
  expect((await krillmanager(world, h1, 'init')).stderr).toContain('when all nodes are healthy');
});
