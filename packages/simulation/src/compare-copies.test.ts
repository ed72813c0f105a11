import { expect, test } from '@jest/globals';
import type { Ip } from '@krillmanager/core';
import { onVolume } from '@krillmanager/core';
import type { StepEvent } from '@krillmanager/plan';
import { addresses, formedWorld } from './crash-scenarios.ts';
import type { Crossing } from './crossing.ts';
import type { FakeWorld } from './fake-world.ts';
import { krillmanager } from './run-command.ts';

const [h1, h2] = addresses(2) as unknown as [Ip, Ip];

/**
 * Runs the command while h2 has another version of this file.
 * @param refusals how often the volume refuses the file
 * @returns also the locks at each call
 */
async function compare(world: FakeWorld, path = 'krill/data/a.json', refusals = 0) {
  const seen = new Set<string>();
  const note = (call: string) => void seen.add(`${call} [${[...world.locks.keys()]}]`);
  let lookups = 0;
  let isReplaced = false;
  const bricks = {
    list: async (ip: Ip) => {
      note('list');
      return new Map([[path, ip === h2 && !isReplaced ? 'other wrong' : 'id right']]);
    },
    refused: async (files: readonly string[]) => (lookups++ < refusals ? files : []),
    replaceFile: async ({ node: ip }: { node: Ip }) => {
      isReplaced = true;
      note(`replace on ${ip}`);
    },
  };
  const openLog = () => ({
    file: '',
    write: ({ event }: StepEvent) => void seen.add(`log ${event}`),
  });
  const { stdout } = await krillmanager(world, h1, 'compare-copies --json', {
    replace: (own) => ({ bricks: { ...own.bricks, ...bricks }, openLog }),
  });
  return { result: JSON.parse(stdout), seen: [...seen] };
}

test('it reads without the lock, and repairs with the lock and a log', async () => {
  expect(await compare(await formedWorld(3))).toMatchObject({
    result: { ok: true, mended: [{ node: h2, path: 'krill/data/a.json' }] },
    seen: [
      'list []',
      `list [${h1},volume]`,
      'log started',
      `replace on ${h2} [${h1},volume]`,
      'log done',
    ],
  });
});

test('it repairs nothing while a command changes the cluster', async () => {
  const world = await formedWorld(3);
  await world.lock('volume', h2, 'krillmanager restore').tryLock();
  await expect(compare(world)).rejects.toMatchObject({ exitCode: 4 });
});

test('a corrupt file of the lock does not prevent its own repair', async () => {
  const { seen } = await compare(await formedWorld(3), onVolume.lock);
  expect(seen).toContain(`replace on ${h2} [${h1}]`);
});

test('a command waits for a repair, but not for ever', async () => {
  const world = await formedWorld(1);
  await world.lock('volume', h2, 'repair of corrupt files in a brick').tryLock();
  await expect(krillmanager(world, h1, 'restart')).rejects.toMatchObject({ exitCode: 4 });
  let sleeps = 0;
  const crossing: Crossing = (call, through) => {
    if (call === 'clock.sleep' && ++sleeps === 30) world.locks.delete('volume');
    return through();
  };
  expect(await krillmanager(world, h1, 'restart', { crossing })).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('Waiting for the repair'),
  });
});

function markAheadOfAll(world: FakeWorld, node: Ip) {
  const aheadOf = addresses(3).filter((ip) => ip !== node);
  const brick = { ...world.at(node).brick, report: async () => ({ complete: true, aheadOf }) };
  Object.defineProperty(world.at(node), 'brick', { value: brick });
}

test.each([
  [2, true],
  [1, false],
])(
  'a split-brain is resolved only if it lasts until the lock is taken (%i refusals)',
  async (refusals, isReplaced) => {
    const world = await formedWorld(3);
    // After full disks, each brick is ahead of both others.
    for (const node of addresses(3)) markAheadOfAll(world, node);
    await world.pass(60_000);
    const { result, seen } = await compare(world, 'a', refusals);
    expect(result.ok).toBe(true);
    expect(seen.includes(`replace on ${h2} [${h1},volume]`)).toBe(isReplaced);
  },
);

test('two bricks do not outvote one that is ahead of both', async () => {
  const world = await formedWorld(3);
  markAheadOfAll(world, h2);
  await world.pass(60_000);
  expect(await compare(world)).toMatchObject({
    result: { ok: false, mended: [] },
    seen: ['list []'],
  });
});
