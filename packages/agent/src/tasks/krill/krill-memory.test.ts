import { expect, test } from '@jest/globals';
import {
  type ContainerState,
  capabilitiesOf,
  dataPatches,
  mebibyte,
  usualSettings,
} from '@krillmanager/core';
import { tryTasks } from '../testing/try-tasks.ts';
import { checkKrillMemory } from './krill-memory.ts';

async function noteAt(usedMiB: number, { nodes = 1, patches = dataPatches, settings = {} } = {}) {
  const watch = tryTasks(checkKrillMemory, {
    containers: {
      singletons: async () => [{ name: 'krill', id: 'a', running: true } as ContainerState],
    },
    krill: { capabilities: async () => capabilitiesOf(patches) },
    docker: {
      memoryOf: async () => ({ usedBytes: usedMiB * mebibyte, limitBytes: 2048 * mebibyte }),
    },
  });
  await watch.poll({
    localState: {
      settings: { ...usualSettings, nodes: Array(nodes).fill('10.0.0.1'), krill: { settings } },
    },
  });
  return watch.notes[0] ?? null;
}

test('a Krill near its limit is noted', async () => {
  expect(await noteAt(1400)).toBeNull();
  expect(await noteAt(1500)).toMatch(/^Krill uses 1500 of its 2048 MiB.*limits\.krillMiB$/);
});

test('it is noted if one largest message for each node does not fit', async () => {
  expect(await noteAt(300, { nodes: 3 })).toBeNull();
  expect(await noteAt(700, { nodes: 3 })).toContain('need 1400 more');
  expect(await noteAt(300, { nodes: 5 })).toContain('need 2168 more');
  expect(await noteAt(300, { nodes: 3, patches: [] })).toContain('need 5352 more');
});

test("that note's remedy ends it", async () => {
  const settings = { post_limit_rfc8181: 32 * mebibyte, post_limit_rfc6492: mebibyte };
  expect(await noteAt(300, { nodes: 5, settings })).toBeNull();
  expect(await noteAt(300, { nodes: 3, patches: [], settings })).toBeNull();
});
