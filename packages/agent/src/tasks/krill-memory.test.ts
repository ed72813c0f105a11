import { expect, test } from '@jest/globals';
import { type ContainerState, mebibyte } from '@krillmanager/core';
import { checkKrillMemory } from './krill-memory.ts';
import { tryTasks } from './testing/try-tasks.ts';

async function noteAt(usedMiB: number) {
  const watch = tryTasks(checkKrillMemory, {
    containers: {
      singletons: async () => [{ name: 'krill', id: 'a', running: true } as ContainerState],
    },
    memoryOf: async () => ({ usedBytes: usedMiB * mebibyte, limitBytes: 2048 * mebibyte }),
  });
  await watch.look();
  return watch.notes[0] ?? null;
}

test('a Krill near its limit is noted', async () => {
  expect(await noteAt(1400)).toBeNull();
  expect(await noteAt(1500)).toMatch(/^Krill uses 1500 of its 2048 MiB.*limits\.krillMiB$/);
});
