import { describe, expect, test } from '@jest/globals';
import { hostName, type Ip, onVolume, volumeName } from '@krillmanager/core';
import { crashPoints } from '@krillmanager/testkit/counts';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { seenFrom } from './listed-nodes.ts';
import { initWith, krillmanager } from './run-command.ts';
import { joinSecretFile } from './simulated-machine.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];

const formed = () => formedWorld(3, 1);

/** Runs `init` with this list on the second server, which is not the first of the list. */
const initOnSecond = (world: FakeWorld, nodes: readonly Ip[], interruptedAfter = Number.NaN) =>
  initWith(world, [h2, ...nodes.filter((ip) => ip !== h2)], { interruptedAfter });

async function requireWhole(world: FakeWorld, nodes: readonly [Ip, ...Ip[]]): Promise<void> {
  const seen = await seenFrom(world, h2);
  expect(seen.bricks).toEqual(nodes.map(hostName).toSorted());
  expect(seen.swarm).toEqual(nodes.toSorted());
  expect(seen.managers.toSorted()).toEqual(nodes.toSorted());
  expect(seen.peers).toEqual(
    nodes
      .filter((ip) => ip !== h2)
      .map(hostName)
      .toSorted(),
  );
  const { pool } = world.at(h2).machine;
  expect(await pool.onlineBricks(volumeName)).toHaveLength(3);
  for (const ip of nodes) {
    expect((await world.at(ip).containers()).map(({ name }) => name)).toContain('nginx');
  }
  expect(world.at(h2).mount.tree?.files.has(onVolume.joinMaterial)).toBe(false);
  expect(world.krill.initialised).toBe(1);
}

describe('init on a reinstalled first server', () => {
  const rebuilt = async () => {
    const world = await formed();
    world.at(h1).machine.host.powerOff();
    await world.pass(60_000);
    await world.at(h1).replaceMachine();
    await world.settle();
    return world;
  };
  const advice = (on: Ip, manager: Ip) => ({
    findings: [
      {
        message: expect.stringContaining(`${h1}, is a node of the cluster on ${on},`),
        hint: expect.stringContaining(`init" here, then "krillmanager init" on ${manager}.`),
      },
    ],
  });

  test.each(['--yes', '--dry-run'])(
    '%s names only the replacement, which works',
    async (options) => {
      const world = await rebuilt();
      await expect(initWith(world, [h1, h2, h3], { options })).rejects.toMatchObject(
        advice(h2, h2),
      );
      await krillmanager(world, h1, `--slave=1 --join-secret-file=${joinSecretFile} init`);
      await krillmanager(world, h2, 'init --yes');
      await requireWhole(world, [h1, h2, h3]);
    },
  );

  test('names it also while one survivor is down', async () => {
    const world = await rebuilt();
    world.at(h2).machine.host.powerOff();
    await expect(initWith(world, [h1, h2, h3])).rejects.toMatchObject(advice(h3, h3));
  });
});

describe('a dead server is replaced by one init on another manager', () => {
  test.each([h1, h3])('%s, by a new server with its address', async (dead) => {
    const world = await formed();
    world.at(dead).machine.host.powerOff();
    await world.pass(60_000);
    await world.at(dead).replaceMachine();
    await world.settle();
    await initOnSecond(world, [h1, h2, h3]);
    await requireWhole(world, [h1, h2, h3]);
    expect(await initOnSecond(world, [h1, h2, h3])).toBe(0);
  });

  test.each([h1, h3])('%s, by a new server with another address', async (dead) => {
    const world = await formed();
    const nodes = [h1, h2, h3].map((ip) => (ip === dead ? h4 : ip)) as [Ip, Ip, Ip];
    world.at(dead).machine.host.powerOff();
    await initOnSecond(world, nodes);
    await requireWhole(world, nodes);
  });

  test('wherever it is interrupted', async () => {
    for (const at of crashPoints(0, 18)) {
      const same = await formed();
      await same.at(h1).replaceMachine();
      await initOnSecond(same, [h1, h2, h3], at).catch(() => undefined);
      if (at % 2 === 0) await same.settle();
      await initOnSecond(same, [h1, h2, h3]);
      await requireWhole(same, [h1, h2, h3]);
      const other = await formed();
      other.at(h3).machine.host.powerOff();
      await initOnSecond(other, [h1, h2, h4], at).catch(() => undefined);
      await initOnSecond(other, [h1, h2, h4]);
      await requireWhole(other, [h1, h2, h4]);
    }
  });
});
