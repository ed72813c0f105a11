import { describe, expect, test } from '@jest/globals';
import { hostName, type Ip, type NodeErrors, volumeName } from '@krillmanager/core';
import { crashPoints } from '@krillmanager/testkit/counts';
import { addresses, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { seenFrom } from './listed-nodes.ts';
import { initWith } from './run-command.ts';

const [h1, h2, h3, h4, h5] = addresses(5) as unknown as [Ip, Ip, Ip, Ip, Ip];

async function formed(): Promise<FakeWorld> {
  const world = freshWorld({ nodes: 5 });
  await initWith(world, [h1, h2, h3]);
  return world;
}

const bricks = async (world: FakeWorld) => (await seenFrom(world, h1)).bricks;
const swarmAddresses = async (world: FakeWorld) => (await seenFrom(world, h1)).swarm;

const containersOf = async (world: FakeWorld, ip: Ip): Promise<readonly string[]> =>
  (await world.at(ip).containers()).map(({ name }) => name);

describe('another list of nodes', () => {
  test('makes a cluster of three out of one server, and one server out of three', async () => {
    const world = freshWorld({ nodes: 3 });
    for (const nodes of [[h1], [h1, h2, h3], [h1]] as const) {
      await initWith(world, nodes);
      expect(await bricks(world)).toEqual(nodes.map(hostName));
      expect(await swarmAddresses(world)).toEqual(nodes);
      await world.settle();
    }
    expect(world.krill.initialised).toBe(1);
  });

  test('with more of them adds them, and leaves the copies where they are', async () => {
    const world = await formed();
    await initWith(world, [h1, h2, h3, h4, h5]);
    expect(await bricks(world)).toEqual([h1, h2, h3].map(hostName));
    expect(await swarmAddresses(world)).toEqual([h1, h2, h3, h4, h5]);
    expect(await containersOf(world, h5)).toContain('nginx');
  });

  test('without one of them moves its copy, evicts it and closes the door', async () => {
    const world = await formed();
    await initWith(world, [h1, h2, h3, h4]);
    await initWith(world, [h1, h3, h4]);
    expect(await bricks(world)).toEqual([h1, h3, h4].map(hostName));
    expect(await swarmAddresses(world)).toEqual([h1, h3, h4]);
    expect((await world.at(h1).machine.pool.peers()).length).toBe(2);
    await world.settle();
    expect(await containersOf(world, h2)).toEqual([]);
    expect((await world.factsAt(h2)).cluster).toBeNull();
    const volume = await world.at(h1).machine.pool.volume(volumeName);
    expect(volume?.options['auth.allow']).not.toContain(hostName(h2));
  });

  test.each([true, false])(
    'with another instead of one moves its copy there (the old one lives: %s)',
    async (lives) => {
      const world = await formed();
      if (!lives) world.at(h3).machine.host.powerOff();
      await initWith(world, [h1, h2, h4]);
      expect(await bricks(world)).toEqual([h1, h2, h4].map(hostName));
      expect(await swarmAddresses(world)).toEqual([h1, h2, h4]);
    },
  );

  test('without a node that is dead takes it out by force', async () => {
    const world = await formed();
    await initWith(world, [h1, h2, h3, h4]);
    world.at(h3).machine.host.powerOff();
    await initWith(world, [h1, h2, h4]);
    expect(await bricks(world)).toEqual([h1, h2, h4].map(hostName));
    expect(await swarmAddresses(world)).toEqual([h1, h2, h4]);
    const volume = await world.at(h1).machine.pool.volume(volumeName);
    expect(volume?.options['auth.allow']).not.toContain(hostName(h3));
  });

  test('without a node that is late to answer lets it leave all the same', async () => {
    const world = await formed();
    await initWith(world, [h1, h2, h3, h4]);
    let late = 2;
    await initWith(world, [h1, h2, h4], {
      replace: ({ agents }) => ({
        agents: {
          ...agents,
          facts: async (ip) => (ip === h3 && late-- > 0 ? null : agents.facts(ip)),
        },
      }),
    });
    await world.settle();
    expect(await containersOf(world, h3)).toEqual([]);
  });

  test('comes to the same end wherever it is interrupted', async () => {
    for (const at of crashPoints(0, 24)) {
      const world = await formed();
      await initWith(world, [h1, h2, h3, h4]);
      await initWith(world, [h1, h3, h4], { interruptedAfter: at }).catch(() => undefined);
      await initWith(world, [h1, h3, h4]);
      expect(await bricks(world)).toEqual([h1, h3, h4].map(hostName));
      expect(await swarmAddresses(world)).toEqual([h1, h3, h4]);
    }
  });

  test.each([true, false])(
    'with yet another instead, after a run that was interrupted anywhere (the first one lives: %s)',
    async (lives) => {
      for (const at of crashPoints(1, 24)) {
        const world = await formed();
        await initWith(world, [h1, h2, h4], { interruptedAfter: at }).catch(() => undefined);
        if (!lives) world.at(h4).machine.host.powerOff();
        await initWith(world, [h1, h2, h5]);
        expect(await bricks(world)).toEqual([h1, h2, h5].map(hostName));
        expect(await swarmAddresses(world)).toEqual([h1, h2, h5]);
      }
    },
  );

  test('is completed while a server that stays is down, whether one comes or goes', async () => {
    const world = await formed();
    world.at(h3).machine.host.powerOff();
    await initWith(world, [h1, h2, h3, h4, h5]);
    await initWith(world, [h1, h2, h3, h4]);
    expect(await swarmAddresses(world)).toEqual([h1, h2, h3, h4]);
    world.at(h3).machine.host.powerOn();
    await world.settle();
    expect(await initWith(world, [h1, h2, h3, h4])).toBe(0);
  });

  test('that takes back a removal is refused once the node was told to go', async () => {
    const refused: number[] = [];
    for (let at = 10; at <= 16; at += 1) {
      const world = await formed();
      await initWith(world, [h1, h2, h3, h4]);
      await initWith(world, [h1, h3, h4], { interruptedAfter: at }).catch(() => undefined);
      await world.settle();
      if ((await world.factsAt(h2)).cluster === null) world.at(h2).awaitMaster();
      const back = initWith(world, [h1, h2, h3, h4]);
      await back.catch(async ({ findings }: NodeErrors) => {
        expect(findings.join()).toContain(`the removal of ${h2} has begun and is not finished`);
        refused.push(at);
        await initWith(world, [h1, h3, h4]);
        await world.settle();
        return initWith(world, [h1, h2, h3, h4]);
      });
    }
    expect(refused.length).toBeGreaterThan(0);
  });
});

describe('a server that does not see the volume', () => {
  test('for one look while it is being added is added all the same', async () => {
    for (let at = 1; at <= 60; at += 7) {
      const world = await formed();
      let reads = 0;
      world.interposed = (ports) => {
        if (!ports.addresses().includes(h4)) return ports;
        const read = async (path: string) => {
          reads += 1;
          if (reads === at) throw new Error('no answer within 5 s');
          return ports.volume.read(path);
        };
        return { ...ports, volume: { ...ports.volume, read } };
      };
      await initWith(world, [h1, h2, h3, h4]);
      await world.settle();
      expect(await containersOf(world, h4)).toContain('nginx');
    }
  });

  test('and was removed while it had no power leaves within half a minute', async () => {
    const world = await formed();
    await initWith(world, [h1, h2, h3, h4]);
    const { host } = world.at(h3).machine;
    host.powerOff();
    await initWith(world, [h1, h2, h4]);
    host.powerOn();
    for (let seconds = 0; seconds < 30; seconds += 1) await world.pass(1000);
    expect(await containersOf(world, h3)).toEqual([]);
    expect((await world.factsAt(h3)).cluster).toBeNull();
  });

  test('and lost its power in the middle of its removal leaves as well', async () => {
    for (let at = 4; at <= 12; at += 2) {
      const world = await formed();
      await initWith(world, [h1, h2, h3, h4]);
      await initWith(world, [h1, h2, h4], { interruptedAfter: at }).catch(() => undefined);
      await world.settle();
      const { host } = world.at(h3).machine;
      host.powerOff();
      await initWith(world, [h1, h2, h4]);
      host.powerOn();
      await world.settle();
      expect({ at, runs: await containersOf(world, h3) }).toEqual({ at, runs: [] });
    }
  });
});
