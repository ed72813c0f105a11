import { expect, test } from '@jest/globals';
import { onVolume, rootOnly } from '@krillmanager/core';
import { readKrillState } from '@krillmanager/plan';
import { addresses, crashAnywhere, formedWorld } from './crash-scenarios.ts';
import { initWith } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const nodes = addresses(1);
const interruptedState = JSON.stringify({ state: 'initialising', mode: 'testbed' });
const locator = `${onVolume.trustAnchor}/ta.tal`;

/** The supervisor cannot resume the initialisation of a test bed. */
const replace: Conditions['replace'] = ({ agents, files, clock }) => ({
  agents: {
    ...agents,
    status: async (ip) => {
      const status = await agents.status(ip);
      if (!status || (await files.read(onVolume.krillState)) !== interruptedState) return status;
      const krillRefusal = { because: 'it died', todo: '', startOver: true, atMs: clock.now() };
      return {
        ...status,
        krillRefusal,
        parts: status.parts.filter(({ name }) => name !== 'krill'),
      };
    },
  },
});

test('a failed initialisation starts over, and its keys are saved, wherever init dies', async () => {
  const changes = await crashAnywhere({
    prepare: async () => {
      const world = await formedWorld(1);
      const { files } = world.at(nodes[0]);
      await files.write(onVolume.krillState, interruptedState, rootOnly);
      await files.write(`${onVolume.krillData}/keys/first`, 'key', rootOnly);
      await files.write(locator, 'former', rootOnly);
      return world;
    },
    command: (world, conditions) => initWith(world, nodes, { ...conditions, replace }),
    check: async (world) => {
      const { files } = world.at(nodes[0]);
      const directories = (await files.list(onVolume.krill)).filter((name) =>
        name.startsWith('data'),
      );
      const keys = directories.map((name) => files.read(`${onVolume.krill}/${name}/keys/first`));
      expect(directories).toEqual(['data', expect.stringMatching(/^data-\d/)]);
      expect(await Promise.all(keys)).toEqual([null, 'key']);
      expect(await files.read(locator)).toBeNull();
      expect(await readKrillState({ files })).toBe('initialised');
    },
  });
  expect(changes).toBeGreaterThan(5);
});
