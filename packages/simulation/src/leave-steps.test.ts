import { expect, test } from '@jest/globals';
import { leaveSteps, poolExit } from '@krillmanager/cli/leave/leave-steps';
import { hostName, type Ip, paths, volumeName } from '@krillmanager/core';
import { addresses, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith } from './run-command.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];

const formCluster = (world: FakeWorld, nodes: readonly [Ip, ...Ip[]] = [h1, h2, h3]) =>
  initWith(world, nodes);

const machineOf = (world: FakeWorld, ip: Ip) => {
  const { machine, local, glusterd, storageTls, role } = world.at(ip);
  return {
    ...world.portsAt(ip),
    containers: machine.containers,
    local,
    glusterd,
    storageTls,
    role,
  };
};

async function leave(world: FakeWorld, ip: Ip): Promise<string | null> {
  const machine = machineOf(world, ip);
  const exit = await poolExit(machine);
  for (const { run } of leaveSteps(machine, exit)) await run();
  await world.pass(5000);
  return exit.explanation;
}

test('a member that leaves keeps only its copy of the volume, and can leave again', async () => {
  const world = freshWorld({ nodes: 4 });
  await formCluster(world);
  await formCluster(world, [h1, h2, h3, h4]);
  const node = world.at(h3);
  const { containers, pool, swarm } = node.machine;
  expect((await node.containers()).length).toBeGreaterThan(0);
  for (const _ of ['once', 'again']) {
    expect(await leave(world, h3)).toContain('until "krillmanager init" on a manager');
    expect(await containers.list()).toEqual([]);
    expect(await swarm.membership()).toMatchObject({ state: 'inactive' });
    expect(await node.mount.state()).toMatchObject({ mounted: false });
    expect(node.agentActive).toBe(false);
    expect((await node.facts()).cluster).toBeNull();
    expect(node.local.exists(`${paths.local}/settings.json`)).toBe(false);
    expect(await world.at(h1).machine.pool.onlineBricks(volumeName)).toHaveLength(3);
  }
  await formCluster(world, [h1, h2, h4]);
  expect(await leave(world, h3)).toBeNull();
  expect(await pool.peers()).toEqual([]);
  expect(await node.names.named()).toEqual([]);
});

test('servers with their own storage pool can join a cluster after they have left', async () => {
  const world = freshWorld({ nodes: 3 });
  for (const ip of [h2, h3]) {
    await world.at(ip).names.assign([h2, h3]);
    await world.at(ip).glusterd.setTls(false);
  }
  await world.at(h2).machine.pool.probe(hostName(h3));
  await world.pass(5000);
  await expect(formCluster(world)).rejects.toMatchObject({
    findings: expect.arrayContaining([
      expect.objectContaining({
        message: expect.stringContaining('belongs to another storage pool'),
      }),
    ]),
  });
  for (const ip of [h2, h3]) {
    expect(await leave(world, ip)).toContain('it leaves the storage pool of km-10-55-0-');
    expect(await world.at(ip).machine.pool.peers()).toEqual([]);
    expect(await leave(world, ip)).toBeNull();
    world.at(ip).awaitMaster();
  }
  await formCluster(world);
});
