import { expect, test } from '@jest/globals';
import type { Ip, ReissueOrder } from '@krillmanager/core';
import { onVolume, rootOnly } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { Crossing } from './crossing.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1] = addresses(1) as unknown as [Ip];

async function reissue(world: FakeWorld, options: string) {
  const { tree } = world.at(h1).mount;
  const rejoined: string[] = [];
  const others = { withParents: ['ca'], children: [], publishers: ['customer'] };
  // As Krill's supervisor.
  const crossing: Crossing = (call, through) => {
    const order = tree?.json<ReissueOrder>(onVolume.reissueOrder)?.id;
    if (call === 'clock.sleep' && order)
      tree?.put(onVolume.reissue, JSON.stringify({ because: 'order', order }), rootOnly);
    return through();
  };
  const result = await krillmanager(world, h1, `reissue ${options}`, {
    crossing,
    replace: () => ({
      otherParties: async () => others,
      rejoinParents: async (cas) => void rejoined.push(...cas),
    }),
  });
  return Object.assign(result, { rejoined });
}

test('it rejoins parents after a backup, and names the publishers, at each run', async () => {
  const world = await formedWorld(1);
  const dry = await reissue(world, '--dry-run --json');
  expect(dry.json.steps).toMatchObject([
    { kind: 'backup.make' },
    { kind: 'parents.rejoin' },
    { kind: 'objects.reissue' },
  ]);
  await expect(reissue(world, '--no-input')).rejects.toMatchObject({ exitCode: 3 });
  expect(world.at(h1).mount.tree?.files.has(onVolume.reissueOrder)).toBe(false);
  for (const _ of ['once', 'again']) {
    expect(await reissue(world, '--yes')).toMatchObject({
      code: 0,
      rejoined: ['ca'],
      stdout: expect.stringMatching(/customer.*"krillc bulk sync"/),
    });
  }
});
