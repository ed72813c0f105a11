import { expect, test } from '@jest/globals';
import { addresses, formedWorld } from './crash-scenarios.ts';
import { initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1] = nodes;

test('another mode is refused after Krill was initialised, by init and by config check', async () => {
  const world = await formedWorld(3);
  expect((await krillmanager(world, h1, 'config check')).code).toBe(0);
  const containers = await world.at(h1).containers();
  const findings = [expect.objectContaining({ message: expect.stringContaining('krill.mode') })];
  const other = initWith(world, nodes, { krill: { mode: 'third-party', ca: 'ca' } });
  await expect(other).rejects.toMatchObject({ findings });
  await expect(krillmanager(world, h1, 'config check')).rejects.toMatchObject({ findings });
  await world.settle();
  expect(await world.at(h1).containers()).toEqual(containers);
});
