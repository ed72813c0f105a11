import { expect, test } from '@jest/globals';
import type { Ip, ReissueOrder } from '@krillmanager/core';
import { onVolume, rootOnly } from '@krillmanager/core';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { Crossing } from './crossing.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1] = addresses(1) as unknown as [Ip];

/** @param reissuing how many of the CAs get a new manifest */
async function reissue(world: FakeWorld, options: string, { cas = 1, reissuing = 1 } = {}) {
  const { tree } = world.at(h1).mount;
  const rejoined: string[] = [];
  const others = { withParents: ['ca'], children: [], publishers: ['customer'] };
  const manifests = async () => {
    const order = tree?.json<{ order: string }>(onVolume.reissue)?.order;
    const ofCa = (at: number) => [`c${at}`, [at < reissuing ? `${order}` : 'old']] as const;
    return new Map<string, readonly string[]>([
      ...Array.from({ length: cas }, (_, at) => ofCa(at)),
      ['uncertified', []],
    ]);
  };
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
      manifests,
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
      stdout: expect.stringMatching(/customer.*publish all.*In Krill.*"krillc bulk sync".*rpkid/),
    });
  }
});

test('it says "Reissued" only of CAs with new manifests', async () => {
  const world = await formedWorld(1);
  const run = (cas: number, reissuing: number) => reissue(world, '--yes', { cas, reissuing });
  await expect(run(2, 0)).rejects.toThrow('not reissued 2 of 2 CAs, such as c0');
  await expect(run(3, 2)).rejects.toThrow('not reissued 1 of 3 CAs, such as c2');
  await expect(run(150, 90)).rejects.toThrow('not reissued 60 of 150 CAs');
  expect((await run(150, 99)).stdout).toMatch(/^Reissued .* 99 CAs.\nKrill continues with 51 more/);
});
