import { expect, test } from '@jest/globals';
import { hostName, type Ip } from '@krillmanager/core';
import { crashPoints } from '@krillmanager/testkit/counts';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { seenFrom } from './listed-nodes.ts';
import { initWith, krillmanager } from './run-command.ts';

const [h1, h2, h3] = addresses(3) as unknown as [Ip, Ip, Ip];

/** h1 was replaced, and h2 died while h1 was filled. */
async function halfFilled(): Promise<FakeWorld> {
  const world = await formedWorld(3);
  await world.at(h1).replaceMachine();
  world.cluster.pools.healsMs = Number.POSITIVE_INFINITY;
  await initWith(world, [h3, h1, h2]);
  world.at(h2).machine.host.powerOff();
  await world.settle();
  return world;
}

const refusal = (message: string, hint: string) => ({
  findings: [{ message: expect.stringContaining(message), hint: expect.stringContaining(hint) }],
});

test('status says which copies are good, and never takes an empty one for complete', async () => {
  const whole = (await krillmanager(await formedWorld(3), h1, 'status --json')).json;
  expect(whole).toMatchObject({ copiesWhole: true, nodes: Array(3).fill({ copy: 'good' }) });
  const world = await halfFilled();
  const { json } = await krillmanager(world, h3, 'status --json');
  expect(json.nodes).toMatchObject([
    { storage: 'healing', copy: 'incomplete' },
    { copy: 'unknown' },
    { copy: 'good' },
  ]);
  world.at(h2).machine.host.powerOn();
  for (let poll = 0; poll < 20; poll += 1) {
    await world.pass(1000);
    expect((await krillmanager(world, h3, 'status --json')).json.copiesWhole).toBe(false);
  }
});

test('recover refuses the incomplete copy, says where to run it, and works there', async () => {
  const world = await halfFilled();
  await expect(krillmanager(world, h1, 'recover --yes --last-copy')).rejects.toMatchObject(
    refusal('has no complete brick', `run the command on ${h3}`),
  );
  await krillmanager(world, h3, 'recover --yes');
  expect((await seenFrom(world, h3)).bricks).toEqual([h1, h3].map(hostName));
});

test('the last copy needs an option if it is not complete', async () => {
  const world = await halfFilled();
  world.at(h3).machine.host.powerOff();
  await world.settle();
  await expect(krillmanager(world, h1, 'recover --yes')).rejects.toMatchObject(
    refusal('was never completely filled', '--last-copy'),
  );
  expect((await seenFrom(world, h1).catch(() => null))?.bricks?.length ?? 3).toBe(3);
  await krillmanager(world, h1, 'recover --yes --last-copy');
  expect((await seenFrom(world, h1)).bricks).toEqual([hostName(h1)]);
});

test('one complete copy is enough for a backup, and an incomplete one is not', async () => {
  const directory = temporaryDirectory();
  const backup = async (lost: readonly Ip[], on: Ip) => {
    const world = await halfFilled();
    for (const ip of lost) world.at(ip).machine.host.powerOff();
    await world.settle();
    return krillmanager(world, on, `backup --json --yes ${directory}`);
  };
  const { json, stderr } = await backup([h1], h3);
  expect(json).toMatchObject({ objects: 1 });
  expect(stderr).toContain('may lack the last changes');
  await expect(backup([h3], h1)).rejects.toThrow('has no good brick');
});

test('init makes nodes active again that were drained in Docker', async () => {
  const world = await formedWorld(3);
  const { swarm } = world.at(h1).machine;
  const spare = (await swarm.nodes()).filter(({ address }) => address !== world.krillAt());
  for (const { id } of spare) await swarm.setAvailability(id, 'drain');
  expect(await initWith(world, [h1, h2, h3])).toBe(2);
  expect(await swarm.nodes()).toMatchObject(Array(3).fill({ availability: 'active' }));
});

test('status is never well while a growth is unfinished', async () => {
  for (const at of crashPoints(1)) {
    const world = await formedWorld(1, 2);
    const grown = await initWith(world, [h1, h2, h3], { interruptedAfter: at }).catch(() => null);
    if (grown !== null) return;
    await world.settle();
    const { json } = await krillmanager(world, h1, 'status --json');
    const { bricks, peers } = await seenFrom(world, h1);
    const plan = await krillmanager(world, h1, `--slave-ips=${h2},${h3} init --dry-run --json`);
    await initWith(world, [h1, h2, h3]);
    // Its first steps change nothing that counts. Its last ones only record the change, and make later heals faster.
    const hasGrown = plan.json.steps.every(({ kind }: { kind: string }) =>
      ['configuration.keep', 'volume.set', 'volume.enableGranularHeal'].includes(kind),
    );
    if (bricks.length + peers.length === 1 || hasGrown) continue;
    expect({ at, todo: json.faults.map(({ todo }: { todo: string }) => todo).join() }).toEqual({
      at,
      todo: expect.stringContaining('"krillmanager init"'),
    });
  }
});
