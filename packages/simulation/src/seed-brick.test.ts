import { expect, jest, test } from '@jest/globals';
import { type Ip, onVolume } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1, , h3] = addresses(3) as unknown as [Ip, Ip, Ip];

async function replaceThird(world: FakeWorld) {
  await world.at(h3).replaceMachine();
  await world.settle();
  const { code, stderr } = await krillmanager(world, h1, 'init --yes');
  expect(code).toBe(0);
  expect(await world.at(h1).files.list(onVolume.seed)).toEqual([]);
  const done = world.nodes.map(({ log }) => log.filter((line) => line.endsWith('packed')));
  return { stderr, done };
}

test('a new server gets a seed from one good brick', async () => {
  const { done, stderr } = await replaceThird(await formedWorld(3));
  expect(done).toEqual([['packed'], [], ['unpacked']]);
  expect(stderr).not.toContain('not seeded');
});

test('if seeding fails, init says why, and GlusterFS fills the brick', async () => {
  const world = await formedWorld(3);
  const node = world.at(h1);
  const pack = () => Promise.reject(new Error('no space left'));
  jest.spyOn(node, 'brickSeed', 'get').mockReturnValue({ ...node.brickSeed, pack });
  node.endAgent();
  const { done, stderr } = await replaceThird(world);
  expect(done.flat()).toEqual([]);
  expect(stderr).toContain(`is not seeded, so its heal takes longer: ${h1}: no space left`);
});

test('a seed is refused if the former brick has been healed meanwhile', async () => {
  const world = await formedWorld(3);
  const [source, target] = [world.at(h1), world.at(h3)];
  const isSeeded = (): boolean => target.log.includes('unpacked');
  const isMarked = async () => !isSeeded();
  jest.spyOn(source, 'brickSeed', 'get').mockReturnValue({ ...source.brickSeed, isMarked });
  source.endAgent();
  const facts = target.facts.bind(target);
  target.facts = async () => ({ ...(await facts()), ...(isSeeded() && { hasSeed: true }) });
  await expect(replaceThird(world)).rejects.toThrow('has a seed that cannot be used');
});

test('a brick does not join while it is not known whether it has a seed', async () => {
  const world = await formedWorld(3);
  const source = world.at(h1);
  let hasFailed = false;
  const pack = async () => {
    hasFailed = true;
    throw new Error('no space left');
  };
  jest.spyOn(source, 'brickSeed', 'get').mockReturnValue({ ...source.brickSeed, pack });
  source.endAgent();
  await world.at(h3).replaceMachine();
  await world.settle();
  const run = krillmanager(world, h1, 'init --yes', {
    replace: ({ agents }) => ({
      agents: {
        ...agents,
        facts: async (ip) => (hasFailed && ip === h3 ? null : agents.facts(ip)),
        plainFacts: async (ip) => (hasFailed && ip === h3 ? null : agents.plainFacts(ip)),
      },
    }),
  });
  await expect(run).rejects.toThrow('whether its brick has a seed');
});
