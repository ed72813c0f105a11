import { expect, test } from '@jest/globals';
import { type Ip, onVolume, paths } from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];

const steps = async (world: FakeWorld, line: string): Promise<number> =>
  (await krillmanager(world, h1, `${line} --json`)).json.steps;

const statusAt = (world: FakeWorld, ip: Ip) => world.portsAt(h1).agents.status(ip);

test('drain moves Krill, and undrain lets it come back; both have nothing to do then', async () => {
  const world = await formedWorld(3);
  const node = world.krillAt() as Ip;
  await steps(world, `drain ${node}`);
  expect(world.krillAt()).not.toBe(node);
  expect(await statusAt(world, node)).toMatchObject({
    drained: true,
    serving: { ready: true },
    notes: [expect.stringContaining('drained')],
    problems: [],
  });
  expect(await steps(world, `drain ${node}`)).toBe(0);
  // `init` respects it.
  expect(await initWith(world, nodes)).toBe(0);
  await steps(world, `undrain ${node}`);
  expect((await statusAt(world, node))?.drained).toBeUndefined();
  expect(await initWith(world, nodes)).toBe(0);
});

test('a drained server stays drained after a boot, also without the volume', async () => {
  const world = await formedWorld(3);
  await steps(world, `drain ${h3}`);
  const { host } = world.at(h3).machine;
  host.powerOff();
  await world.pass(1000);
  expect(await statusAt(world, h1)).toMatchObject({ drainedNodes: [h3] });
  world.at(h3).mount.mount = async () => Promise.reject(new Error('no quorum'));
  host.powerOn();
  await world.settle();
  expect(await statusAt(world, h3)).toMatchObject({ drained: true });
});

test('drain can die anywhere', async () => {
  const node = (await formedWorld(3)).krillAt();
  const changes = await crashAnywhere({
    prepare: () => formedWorld(3),
    command: (world, conditions) => krillmanager(world, h1, `drain ${node}`, conditions),
    check: (world) => expect(world.krillAt()).not.toBe(node),
  });
  expect(changes).toBeGreaterThan(1);
});

test('init completes a drain that was interrupted', async () => {
  const world = await formedWorld(3);
  const node = world.krillAt();
  const drain = krillmanager(world, h1, `drain ${node}`, { interruptedAfter: 2 });
  await expect(drain).rejects.toThrow('interrupted');
  await initWith(world, nodes);
  expect(world.krillAt()).not.toBe(node);
});

test('undrain of a server that is off holds when it is back', async () => {
  const world = await formedWorld(3);
  await steps(world, `drain ${h2}`);
  const { host } = world.at(h2).machine;
  host.powerOff();
  await world.pass(1000);
  await steps(world, `undrain ${h2}`);
  expect(await world.at(h1).files.read(onVolume.settings)).not.toContain('drained');
  host.powerOn();
  await world.settle();
  expect((await statusAt(world, h2))?.drained).toBeUndefined();
  expect(await world.at(h2).local.read(`${paths.local}/settings.json`)).not.toContain('drained');
});
