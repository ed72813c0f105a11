import { expect, test } from '@jest/globals';
import { capabilitiesOf, dataPatches } from '@krillmanager/core';
import type { NodeView } from '@krillmanager/tasks';
import { syncKrillWrites } from './krill-writes.ts';

test.each([
  ['an unpatched Krill is installed', [], 'former', 'a', ['set']],
  ['the patched one is installed, and the other still runs', dataPatches, 'former', 'a', []],
  ['the patched one runs', dataPatches, 'own', 'a', ['clear']],
  ['the node has no brick', [], 'own', null, []],
])('if %s', async (_, patches, applied, identity, changes) => {
  const made: string[] = [];
  const task = syncKrillWrites({
    release: () => 'own',
    krill: { capabilities: async () => capabilitiesOf(patches) },
    storage: {
      krillOnBrick: {
        isSet: async () => false,
        identity: async () => identity,
        set: async () => void made.push('set'),
        clear: async () => void made.push('clear'),
      },
    },
  } as never);
  await task.run({ localState: { settings: { release: applied } } } as NodeView);
  expect(made).toEqual(changes);
});
