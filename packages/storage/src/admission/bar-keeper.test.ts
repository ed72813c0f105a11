import { expect, test } from '@jest/globals';
import { type Ip, type NodeFacts, parseIp, paths, rootOnly } from '@krillmanager/core';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { generationFileOf, isBarred } from '../brick/generation.ts';
import { barKeeper, type ClusterPosition, noBarredBricks } from './bar-keeper.ts';
import type { Bars } from './bars.ts';

const nodes = [1, 2, 3].map((host) => parseIp(`10.0.0.${host}`));
const [first, , third] = nodes as [Ip, Ip, Ip];
const generation = { number: 1, barredNodes: [third] };
const thirdBarred: Bars = { ...generation, endedNodes: [] };
const generationFile = generationFileOf(paths.brick);

function serverAt(self: Ip) {
  const local = new FakeHostFiles();
  let state: NodeFacts['brick'] = 'used';
  const brickFiles = () => [...local.files].filter(([path]) => path.startsWith(paths.brick));
  return {
    local,
    /** Each call is that of a new process. @returns what the firewall gets */
    update: async (told?: Bars, position: Partial<ClusterPosition> = {}) => {
      let enforced = null;
      const keeper = barKeeper({
        local,
        brickState: async () => state,
        enforce: async (barred) => {
          enforced = barred;
        },
      });
      await keeper.update({ clusterId: 'one', nodes, self, ...position }, (ours) => told ?? ours);
      return enforced;
    },
    snapshot: brickFiles,
    mount: async (files: ReturnType<typeof brickFiles>, newState: NodeFacts['brick'] = 'used') => {
      await local.remove(paths.brick);
      for (const [path, file] of files) local.files.set(path, file);
      state = newState;
    },
  };
}

const barred = { nodes: [third], hasFormerBrick: false };
const former = { nodes: [], hasFormerBrick: true };

test('a survivor bars what its brick names, also without its address or its disk', async () => {
  const server = serverAt(first);
  await server.local.write(generationFile, JSON.stringify(generation), rootOnly);
  expect(await server.update(undefined, { self: null })).toEqual(barred);
  await server.mount([], 'broken');
  expect(await server.update()).toEqual(barred);
});

test('a bar holds neither in another cluster, nor for a removed node', async () => {
  const server = serverAt(first);
  await server.mount([], 'absent');
  expect(await server.update(thirdBarred)).toEqual(barred);
  expect(await server.update(undefined, { clusterId: 'two' })).toEqual(noBarredBricks);
  expect(await server.update(undefined, { nodes: nodes.slice(0, 2) })).toEqual(noBarredBricks);
});

test('init ends the bar of a reinstalled server, and no later one', async () => {
  const server = serverAt(first);
  await server.update(thirdBarred);
  await server.local.write(`${paths.newServers}/${third}`, '', rootOnly);
  expect(await server.update()).toEqual(noBarredBricks);
  expect(await server.update({ ...thirdBarred, number: 2 })).toEqual(barred);
});

test('a barred brick never gets the generation, and never returns. Its successor gets it', async () => {
  const server = serverAt(third);
  expect(await server.update(thirdBarred)).toEqual(barred);
  const barredBrick = server.snapshot();
  expect(await server.local.read(generationFile)).toBeNull();
  await server.mount([], 'broken');
  expect(await server.update()).toEqual(barred);

  await server.mount([], 'absent');
  expect(await server.update()).toEqual(noBarredBricks);
  expect(server.snapshot()).toEqual([]);
  await server.mount(barredBrick);
  expect(await server.update()).toEqual(former);
  expect(await server.local.read(generationFile)).toBeNull();

  await server.mount([]);
  expect(await server.update()).toEqual(noBarredBricks);
  const ofSuccessor = JSON.parse((await server.local.read(generationFile)) ?? '');
  expect([ofSuccessor, isBarred(third, ofSuccessor, generation)]).toEqual([generation, false]);
  await server.local.remove(paths.bars);
  expect(await server.update()).toEqual(noBarredBricks);
});

test('a replaced disk is barred. One that was unmounted or reverted is not', async () => {
  const server = serverAt(first);
  const beforeUpgrade = server.snapshot();
  await server.update();
  const oldDisk = server.snapshot();
  await server.mount([], 'empty');
  await server.update();
  await server.mount(oldDisk);
  expect(await server.update()).toEqual(noBarredBricks);

  await server.mount([]);
  await server.update();
  const newDisk = server.snapshot();
  await server.mount(oldDisk);
  expect(await server.update()).toEqual(former);
  for (const disk of [newDisk, beforeUpgrade]) {
    await server.mount(disk);
    expect(await server.update()).toEqual(noBarredBricks);
  }
});
