import { expect, test } from '@jest/globals';
import { type Ip, UserError } from '@krillmanager/core';
import { addresses, freshWorld } from './crash-scenarios.ts';
import { initWith } from './run-command.ts';
import type { Conditions } from './simulated-machine.ts';

const nodes = addresses(3) as unknown as [Ip, Ip, Ip];

const down = async (): Promise<never> => {
  throw new UserError('no answer');
};

test.each<[string, NonNullable<Conditions['replace']>]>([
  ['Docker', ({ swarm }) => ({ swarm: { ...swarm, membership: down } })],
  ['glusterd', ({ pool }) => ({ pool: { ...pool, peers: down, volume: down } })],
])('%s down where init runs is told with all that the others have', async (daemon, replace) => {
  const world = freshWorld({ nodes: 3 });
  world.at(nodes[1]).agentActive = false;
  await expect(initWith(world, nodes, { replace })).rejects.toMatchObject({
    findings: expect.arrayContaining(
      [`${daemon} does not answer on 10.55.0.1`, 'the agent of 10.55.0.2 does not answer'].map(
        (message) => expect.objectContaining({ message: expect.stringContaining(message) }),
      ),
    ),
  });
  expect(await world.at(nodes[0]).machine.pool.peers()).toEqual([]);
});
