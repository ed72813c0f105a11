import { expect, test } from '@jest/globals';
import { dayMs, onVolume } from '@krillmanager/core';
import { addresses, crashAnywhere, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';

const [h1] = addresses(1);
const more = { publication: { mode: 'mirror', origin: 'https://origin.example:8443/rrdp/' } };

async function expectMirror(world: FakeWorld): Promise<void> {
  await world.settle();
  const { json } = await krillmanager(world, h1, 'status --json');
  expect(json).toMatchObject({ faults: [], nodes: [{ role: 'mirror', serial: 7 }] });
  expect(await initWith(world, [h1], { more })).toBe(0);
}

test('a server whose agent waits for a master becomes a mirror, wherever init dies', async () => {
  const changes = await crashAnywhere({
    prepare: async () => {
      const world = freshWorld({ nodes: 1 });
      world.at(h1).agentActive = true;
      await world.settle();
      return world;
    },
    command: (world, conditions) => initWith(world, [h1], { more, ...conditions }),
    check: expectMirror,
  });
  expect(changes).toBeGreaterThan(5);
});

test("a mirror's plans and configuration name no volume, and it runs no task of a member", async () => {
  const world = freshWorld({ nodes: 1 });
  await initWith(world, [h1], { more, options: '--dry-run' });
  for (const line of ['init', 'config show', 'restart', 'stop', 'start', 'leave --dry-run']) {
    const { stdout, stderr } = await krillmanager(world, h1, line);
    expect(stdout + stderr).not.toMatch(/volume|storage|swarm|cluster/i);
  }
  await world.pass(2 * dayMs);
  await expectMirror(world);
  expect(world.at(h1).log).toEqual([]);
  expect(world.at(h1).mirrorTree.files.has(onVolume.audit)).toBe(false);
  await expect(krillmanager(world, h1, 'backup')).rejects.toThrow('"backup" is not for a mirror');
});
