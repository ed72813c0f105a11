import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { initWith } from './run-command.ts';

const nodes = addresses(3);
const [h1, h2] = nodes as unknown as [Ip, Ip];

test('a change fails if an NGINX refuses its new configuration, and status says so', async () => {
  const world = await formedWorld(3);
  const { agents } = world.portsAt(h1);
  const change = () => initWith(world, nodes, { more: { access: { krill: ['192.0.2.0/24'] } } });

  world.at(h2).refusesFiles = true;
  await expect(change()).rejects.toThrow('10.55.0.2 to serve with the new');
  expect(await agents.status(h2)).toMatchObject({
    serving: { healthy: false, ready: true },
    doing: expect.stringContaining('reloading NGINX failed: it refuses its new configuration'),
  });

  world.at(h2).refusesFiles = false;
  await change();
  await world.settle();
  expect(await agents.status(h2)).toMatchObject({ serving: { healthy: true } });
});
