import { expect, test } from '@jest/globals';
import { errorText } from '@krillmanager/cli/render/report-error';
import { minuteMs, onVolume, parseIp, paths, rootOnly } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';
import type { SimulatedNode } from './simulated-node.ts';

const [h1] = addresses(1);

async function faultsAfter(world: FakeWorld) {
  await world.settle();
  return (await krillmanager(world, h1, 'status --json')).json.faults;
}

test('status names init for a service that was removed, and init brings it back', async () => {
  const world = await formedWorld(3);
  await world.at(h1).machine.swarm.removeService('krill');
  expect(await faultsAfter(world)).toMatchObject([
    {
      what: expect.stringContaining('has no service'),
      todo: expect.stringContaining('"krillmanager init"'),
    },
  ]);
  await krillmanager(world, h1, 'init');
  expect(await faultsAfter(world)).toEqual([]);
});

test.each<[string, (node: SimulatedNode) => Promise<void>]>([
  [
    'userns-remap',
    async ({ machine: { containers } }) => {
      const info = await containers.info();
      containers.info = async () => ({ ...info, usernsRemap: true });
      // The setting takes a restart of dockerd, and so of its containers.
      await containers.restart('nginx');
    },
  ],
  [
    'live-restore',
    async ({ local, machine: { containers } }) => {
      await local.write(paths.dockerConfiguration, '{\r\n "live-restore" : true }', rootOnly);
      containers.info = () => Promise.reject(new Error('connect ECONNREFUSED'));
    },
  ],
  [
    'no longer has its address',
    async (node) => {
      node.addresses = [parseIp('10.55.0.99')];
    },
  ],
])('status and init name the same fix: %s', async (cause, slip) => {
  const world = await formedWorld(3);
  await slip(world.at(h1));
  const [{ what, todo }] = await faultsAfter(world);
  expect(what).toContain(cause);
  const refusal = await krillmanager(world, h1, 'init').then(() => '', errorText);
  expect(refusal).toContain(cause);
  expect(refusal).toContain(todo);
});

test.each([
  [onVolume.settings, '{"nodes":"10.55.0.1"}'],
  [onVolume.cluster, 'null'],
  [onVolume.member(h1), '[]'],
  [onVolume.wanted(h1), '{"hash":"other","spec":{}}'],
  [onVolume.admitted, '{'],
  [onVolume.releaseOrder(h1), '7'],
])('a damaged %s is a fault that names it, and the node goes on serving', async (path, text) => {
  const world = await formedWorld(3);
  await world.at(h1).files.write(path, text, rootOnly);
  expect(await faultsAfter(world)).toMatchObject([
    { code: 'record-damaged', what: `${paths.volume}/${path} is damaged` },
  ]);
  expect((await world.at(h1).status())?.serving.ready).toBe(true);
});

test('a damaged record of the audit is written anew', async () => {
  const world = await formedWorld(1);
  await world.at(h1).files.write(onVolume.audit, '{}', rootOnly);
  await world.settle();
  await world.settle();
  expect(await faultsAfter(world)).toMatchObject([{ code: 'record-damaged' }]);
  await world.pass(10 * minuteMs);
  expect(await faultsAfter(world)).toEqual([]);
});
