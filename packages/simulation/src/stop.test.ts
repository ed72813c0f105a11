import { expect, test } from '@jest/globals';
import { type Ip, onVolume, paths, rootOnly, servingNames } from '@krillmanager/core';
import { addresses, crashAnywhere, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];

const runningOn = async (world: FakeWorld, ip: Ip) =>
  (await world.at(ip).containers()).map(({ name }) => name);

test('stop on a manager with outdated records keeps the nodes that were added since', async () => {
  const world = await formedWorld(3, 1);
  const ownCopy = `${paths.local}/settings.json`;
  const old = (await world.at(h2).local.read(ownCopy)) ?? '';
  await initWith(world, [h1, h2, h3, h4]);
  await world.at(h2).local.write(ownCopy, old, rootOnly);
  await krillmanager(world, h2, 'stop');
  const settings = world.at(h1).mount.tree?.json(onVolume.settings);
  expect(settings).toMatchObject({ nodes: [h1, h2, h3, h4], stopped: true });
});

test('stop does not wait for a node without power, which stops when it is back', async () => {
  const world = await formedWorld(3);
  const { host } = world.at(h3).machine;
  host.powerOff();
  await world.pass(1000);
  const began = world.cluster.clock.now();
  await krillmanager(world, h1, 'stop');
  expect(world.cluster.clock.now() - began).toBeLessThan(60_000);
  expect([await runningOn(world, h1), await runningOn(world, h2)]).toEqual([[], []]);
  host.powerOn();
  await world.settle();
  expect(await runningOn(world, h3)).toEqual([]);
});

test('stop fails if a node answers but goes on serving because it cannot read the volume', async () => {
  const world = await formedWorld(3);
  const { mount } = world.at(h3);
  mount.mount = async () => Promise.reject(new Error('no quorum'));
  await mount.unmount();
  await world.settle();
  await expect(krillmanager(world, h1, 'stop')).rejects.toMatchObject({
    message: expect.stringContaining('10.55.0.3 to stop serving'),
    exitCode: 5,
  });
  const running = [h1, h2, h3].map(async (ip) => (await runningOn(world, ip)).length);
  expect(await Promise.all(running)).toEqual([0, 0, servingNames(true).length]);
});

test('stop fails if the volume cannot be read or if there is no cluster', async () => {
  const world = await formedWorld(3, 1);
  await world.at(h2).mount.unmount();
  await expect(krillmanager(world, h2, 'stop')).rejects.toMatchObject({
    message: 'the volume cannot be read here; nothing was changed',
    hint: expect.stringContaining('krillmanager status'),
  });
  await expect(krillmanager(world, h4, 'stop')).rejects.toThrow('not a member of a cluster');
});

test('a second command is refused while the first one changes the cluster', async () => {
  const world = await formedWorld(3);
  world.locks.set('volume', { host: 'other', pid: 7, command: 'krillmanager init', sinceMs: 0 });
  await expect(krillmanager(world, h1, 'stop')).rejects.toMatchObject({
    message: expect.stringContaining('"krillmanager init" (process 7 on other'),
    exitCode: 4,
  });
});

test.each(['start', 'restart'])('%s can die anywhere', async (name) => {
  const changes = await crashAnywhere({
    prepare: async () => {
      const world = await formedWorld(3);
      if (name === 'start') await krillmanager(world, h1, 'stop');
      return world;
    },
    command: (world, conditions) => krillmanager(world, h1, name, conditions),
    check: async (world) => expect((await krillmanager(world, h2, 'status')).code).toBe(0),
  });
  expect(changes).toBeGreaterThan(3);
});

const onTerminal: Conditions = {
  replace: ({ stderr }) => ({ stderr: Object.assign(stderr, { isTTY: true }) }),
};

test('on a terminal, stop says that it stops all nodes, and counts down', async () => {
  const world = await formedWorld(3);
  const { stderr } = await krillmanager(world, h1, 'stop', onTerminal);
  expect(stderr).toMatch(/on ALL nodes.*"krillmanager drain".* 10 9 8 7 6 5 4 3 2 1\n/s);
  expect(await runningOn(world, h2)).toEqual([]);
  expect((await krillmanager(world, h1, 'stop', onTerminal)).stderr).not.toContain('Ctrl-C');
});

test('Ctrl-C during the countdown changes nothing', async () => {
  const world = await formedWorld(3);
  await expect(
    krillmanager(world, h1, 'stop', { ...onTerminal, interruptedAfter: 0 }),
  ).rejects.toMatchObject({
    message: 'cancelled',
    exitCode: 3,
  });
  expect((await krillmanager(world, h2, 'status')).code).toBe(0);
});

test.each([
  ['stop', {}],
  ['stop --yes', onTerminal],
  ['stop --dry-run', onTerminal],
])('%s does not count down in a script, with --yes or in a dry run', async (line, conditions) => {
  const { code, stderr } = await krillmanager(await formedWorld(1), h1, line, conditions);
  expect([code, stderr.includes('Ctrl-C')]).toEqual([0, false]);
});
