import { expect, test } from '@jest/globals';
import {
  type ClusterSettings,
  type Ip,
  onVolume,
  paths,
  servicesOnly,
  servingNames,
} from '@krillmanager/core';
import { addresses, freshWorld, release } from '../../../testkit/src/world/crash-scenarios.ts';
import type { FakeWorld } from '../../../testkit/src/world/fake-world.ts';
import { runInit, wishFor } from '../../../testkit/src/world/run-init.ts';
import { runningDesired } from './running.ts';

const [h1, h2, h3, h4] = addresses(4) as unknown as [Ip, Ip, Ip, Ip];
const installed = {
  ...release,
  templates: 'templates',
  directory: '/opt/krillmanager/current',
  imageArchive: async () => '/images.tar',
};
const ownCopy = `${paths.local}/settings.json`;
const scope = servicesOnly({ krill: true });
const access = { mode: 0o600, uid: 0, gid: 0 };

const init = (world: FakeWorld, nodes: readonly [Ip, ...Ip[]]) =>
  runInit(world, wishFor({ nodes, krill: { mode: 'own', ca: 'ca' }, release }, 'c1'), {
    ports: world.portsAt(h1),
  });

const desiredAt = (world: FakeWorld, ip: Ip) =>
  runningDesired(
    { ...world.portsAt(ip), local: world.at(ip).local, addresses: () => [ip] },
    (settings): ClusterSettings => ({ ...settings, stopped: true }),
    { ...installed, krillPatches: [] },
  );

test('stop on a manager with outdated records keeps the nodes that were added since', async () => {
  const world = freshWorld({ nodes: 4 });
  await init(world, [h1, h2, h3]);
  const old = (await world.at(h2).local.read(ownCopy)) ?? '';
  await init(world, [h1, h2, h3, h4]);
  await world.at(h2).local.write(ownCopy, old, access);
  const desired = await desiredAt(world, h2);
  const { left } = await runInit(world, desired, { ports: world.portsAt(h2), scope });
  expect(left.steps).toEqual([]);
  const settings = await world.at(h1).files.read(onVolume.settings);
  expect(JSON.parse(settings ?? '')).toMatchObject({ nodes: [h1, h2, h3, h4], stopped: true });
});

test('stop does not wait for a node without power, which stops when it is back', async () => {
  const world = freshWorld({ nodes: 3 });
  await init(world, [h1, h2, h3]);
  await world.settle();
  const runningOn = async (ip: Ip) => (await world.at(ip).containers()).map(({ name }) => name);
  const { host } = world.at(h3).machine;
  host.powerOff();
  await world.pass(1000);
  const began = world.cluster.clock.now();
  const desired = await desiredAt(world, h1);
  const { left } = await runInit(world, desired, { ports: world.portsAt(h1), scope });
  expect(left.steps).toEqual([]);
  expect(world.cluster.clock.now() - began).toBeLessThan(60_000);
  expect([await runningOn(h1), await runningOn(h2)]).toEqual([[], []]);
  host.powerOn();
  await world.settle();
  expect(await runningOn(h3)).toEqual([]);
});

test('stop fails if a node answers but goes on serving because it cannot read the volume', async () => {
  const world = freshWorld({ nodes: 3 });
  await init(world, [h1, h2, h3]);
  await world.settle();
  const { mount } = world.at(h3);
  mount.mount = async () => Promise.reject(new Error('no quorum'));
  await mount.unmount();
  await world.settle();
  const desired = await desiredAt(world, h1);
  await expect(runInit(world, desired, { ports: world.portsAt(h1), scope })).rejects.toMatchObject({
    message: expect.stringContaining('10.55.0.3 to stop serving'),
    exitCode: 5,
  });
  const running = [h1, h2, h3].map(async (ip) => (await world.at(ip).containers()).length);
  expect(await Promise.all(running)).toEqual([0, 0, servingNames(true).length]);
});

test('stop fails if the volume cannot be read or if there is no cluster', async () => {
  const world = freshWorld({ nodes: 4 });
  await init(world, [h1, h2, h3]);
  await world.at(h2).mount.unmount();
  await expect(desiredAt(world, h2)).rejects.toMatchObject({
    message: 'the volume cannot be read here; nothing was changed',
    hint: expect.stringContaining('krillmanager status'),
  });
  await expect(desiredAt(world, h4)).rejects.toThrow('not a member of a cluster');
});
