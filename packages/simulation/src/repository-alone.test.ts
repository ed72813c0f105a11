import { expect, test } from '@jest/globals';
import { configurationJsonSchema, minuteMs, setupProgressIn } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, freshWorld, release } from './crash-scenarios.ts';
import { domains, initWith, krillmanager } from './run-command.ts';

const nodes = addresses(3);
const [h1] = nodes;
const krill = { mode: 'repository' } as const;

async function formedRepository(more: object = {}) {
  const world = freshWorld({ nodes: 3 });
  await initWith(world, nodes, { krill, more });
  await world.settle();
  return world;
}

test('it serves, claims no valid ROAs, and keeps its mode', async () => {
  const world = await formedRepository();
  await world.pass(2 * minuteMs);
  const { code, stdout } = await krillmanager(world, h1, 'status');
  expect(code).toBe(0);
  expect(stdout).toMatch(/krillsync +3\/3.*Krill has no CA.*rsync:\/\/rsync.lab/s);
  expect(stdout).not.toMatch(/parent|ROAs valid|BGP/);
  expect((await krillmanager(world, h1, 'audit --json')).json).toMatchObject({
    ok: true,
    hasNoCa: true,
  });
  expect(await initWith(world, nodes, { krill })).toBe(0);
  await expect(initWith(world, nodes)).rejects.toMatchObject({ exitCode: 2 });
});

test('only the node that runs Krill tells the number of publishers', async () => {
  const world = await formedRepository();
  const { node: krillNode } = (await krillmanager(world, h1, 'status --json')).json.krill;
  const answers = new Map();
  for (const ip of nodes)
    answers.set(ip, { ...(await world.at(ip).status()), publishers: ip === krillNode ? 0 : 7 });
  expect(setupProgressIn(answers)).toEqual({ ca: null, publishers: 0 });
  answers.delete(krillNode);
  expect(setupProgressIn(answers)).toEqual({ ca: null });
});

test('restore says what the publishers have to do', async () => {
  const world = await formedRepository();
  const { file } = (await krillmanager(world, h1, `backup --json ${temporaryDirectory()}`)).json;
  expect((await krillmanager(world, h1, `restore --dry-run ${file}`)).stdout).not.toContain(
    'know this Krill',
  );
  const others = { withParents: [], children: [], publishers: ['customer'] };
  const replace = () => ({
    dryRunData: async () => ({ formerAddress: null, warnings: [], others, gone: [] }),
  });
  expect(await krillmanager(world, h1, `restore --yes ${file}`, { replace })).toMatchObject({
    stdout: expect.stringContaining('Restored.\nKrill has no CA'),
    stderr: expect.stringContaining('customer are set back, too: tell them to publish all'),
  });
  const renamed = await formedRepository({ domains: { ...domains, krill: 'new.lab' } });
  expect((await krillmanager(renamed, h1, `restore --dry-run ${file}`)).stdout).toContain(
    'know this Krill as https://krill.lab/: give them https://new.lab/',
  );
});

test('a release without this mode is refused', async () => {
  const world = await formedRepository();
  const schema = JSON.parse(
    JSON.stringify(configurationJsonSchema()).replace('"const":"repository"', '"const":"own"'),
  );
  world.releases.set('old', { ...release, release: 'old', schema });
  await expect(krillmanager(world, h1, 'upgrade old')).rejects.toMatchObject({
    findings: [{ message: expect.stringContaining('would ignore them: krill.mode: repository') }],
  });
});
