import { expect, test } from '@jest/globals';
import { onVolume, paths, rootOnly } from '@krillmanager/core';
import type { Step } from '@krillmanager/plan';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const [h1] = addresses(1);

const planOf = async (world: FakeWorld, conditions?: Conditions): Promise<readonly string[]> =>
  (await krillmanager(world, h1, 'init --dry-run --json', conditions)).json.steps.map(
    ({ kind }: Step) => kind,
  );

test('the records that init writes last are steps, and no comment gets into the plan', async () => {
  const world = await formedWorld(1);
  const { local, files } = world.at(h1);
  await local.write(
    paths.configuration,
    `# pin 1234\n${await local.read(paths.configuration)}`,
    rootOnly,
  );
  await local.write(paths.recovery, '{}', rootOnly);
  expect(await planOf(world)).toEqual(['recovery.end', 'configuration.keep']);
  expect((await krillmanager(world, h1, 'init --json')).stdout).not.toContain('pin 1234');
  expect(await files.read(onVolume.configuration)).toContain('pin 1234');
  expect(await planOf(world)).toEqual([]);
});

test('an ACME order is a step. If it fails, init tries once, and succeeds with a warning', async () => {
  const world = freshWorld({ nodes: 1 });
  await initWith(world, [h1], {
    more: { tls: { mode: 'acme', email: 'a@a.example' } },
    options: '--dry-run',
  });
  expect((await planOf(world)).at(-1)).toBe('acme.order');
  let orders = 0;
  const replace = () => ({
    isAcmeDue: async () => true,
    orderAcme: async () => `refusal ${++orders}`,
  });
  const { code, json } = await krillmanager(world, h1, 'init --json', { replace });
  expect([code, json.certificateProblem]).toEqual([0, 'refusal 1']);
  expect(await planOf(world, { replace })).toEqual(['acme.order']);
  expect(await planOf(world)).toEqual([]);
});
