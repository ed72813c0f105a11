import { beforeAll, expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [node] = addresses(1) as unknown as [Ip];
let world: FakeWorld;
beforeAll(async () => {
  world = await formedWorld(1);
});

test.each(['status', 'start', 'stop --dry-run', 'restart nginx --dry-run', 'config schema'])(
  '"%s" never asks, and accepts --yes before and after it',
  async (command) => {
    for (const line of [`${command} --yes`, `--yes ${command}`]) {
      expect({ line, code: (await krillmanager(world, node, line)).code }).toEqual({
        line,
        code: 0,
      });
    }
  },
);

test('the help lists --yes only where it changes something', async () => {
  expect((await krillmanager(world, node, 'help status')).stdout).not.toContain('--yes');
  expect((await krillmanager(world, node, 'help drain')).stdout).toContain('  --yes ');
});

test('a command without options accepts --yes before its name', async () => {
  expect((await krillmanager(world, node, '--yes help status')).code).toBe(0);
});
