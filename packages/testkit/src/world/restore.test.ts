import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type Ip, listFormerData, onVolume, rootOnly } from '@krillmanager/core';
import { runTar } from '@krillmanager/host';
import { repository, session } from '@krillmanager/krill-data/testing/sample-data';
import { addresses, crashAnywhere, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { domains, initWith, krillmanager } from './run-command.ts';
import { snapshot } from './snapshot.ts';

const nodes = addresses(3);
const [h1, h2] = nodes as unknown as [Ip, Ip];
const content = `${onVolume.krillData}/pubd_objects/0/snapshot.json`;
const treeOf = (world: FakeWorld) => world.at(h1).mount.tree;

let directory: string;
let file: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'restore-test-'));
  file = (await krillmanager(await formedWorld(3), h2, `backup --json ${directory}`)).json.file;
});
afterAll(() => rm(directory, { recursive: true }));

/** A cluster that has published another object since the backup. */
async function changedWorld(): Promise<FakeWorld> {
  const world = await formedWorld(3);
  const later = repository({ 'ca.mft': '', 'later.roa': '' }, domains.rrdp, domains.rsync);
  treeOf(world)?.put(content, JSON.stringify(later), rootOnly);
  return world;
}

async function requireRestored(world: FakeWorld): Promise<void> {
  const { code, json } = await krillmanager(world, h2, 'status --json');
  expect({ code, problems: json.problems }).toEqual({ code: 0, problems: [] });
  const restored = treeOf(world)?.json<ReturnType<typeof repository>>(content)?.rrdp;
  expect(restored?.snapshot.publishers_current_objects).toEqual({ ca: { 'ca.mft': '' } });
  expect(restored?.session).not.toBe(session);
  for (const node of world.nodes) expect((await node.status())?.session).toBe(restored?.session);
  // The replaced data is kept, whatever was interrupted.
  const [former] = await listFormerData(world.portsAt(h1));
  const kept = treeOf(world)?.files.get(`${former}/pubd_objects/0/snapshot.json`);
  expect(kept?.content).toContain('later.roa');
  expect(world.krill.initialised).toBe(1);
  expect(await initWith(world, nodes)).toBe(0);
}

test('restore brings a backup back, and can do so twice', async () => {
  const world = await changedWorld();
  const { json } = await krillmanager(world, h1, `restore --yes --json ${file}`);
  expect(json).toMatchObject({ ok: true, removedObjects: ['later.roa'], before: /^krill\/data-/ });
  await requireRestored(world);
  await krillmanager(world, h2, `restore --yes ${file}`);
  await requireRestored(world);
  expect(await listFormerData(world.portsAt(h1))).toHaveLength(2);
});

test('its dry run has the plan and the change, and changes nothing', async () => {
  const world = await changedWorld();
  const before = await snapshot(world, h1);
  const { json } = await krillmanager(world, h1, `restore --dry-run --json ${file}`);
  expect(json).toMatchObject({ objects: 1, added: 0, removed: 1, madeAt: expect.any(String) });
  expect(json.steps.map(({ kind }: { kind: string }) => kind)).toEqual([
    ...['data.stage', 'data.replace'],
    ...['krill.prepare', 'service.apply', 'krill.await', 'session.await'],
  ]);
  await expect(krillmanager(world, h1, `restore ${file}`)).rejects.toMatchObject({
    exitCode: 3,
    message: expect.stringContaining('- later.roa'),
  });
  expect(await snapshot(world, h1)).toBe(before);
});

test.each(['--dry-run', '--yes'])('restore %s refuses data without room', async (option) => {
  const world = await changedWorld();
  world.at(h2).freeBytes = 1000;
  await expect(krillmanager(world, h1, `restore ${option} ${file}`)).rejects.toMatchObject({
    findings: [{ message: 'the restored data needs 1 MiB, and 10.55.0.2 has 0 MiB free' }],
  });
});

test.each(['--dry-run', '--yes'])(
  'restore %s refuses manifests that it cannot read',
  async (option) => {
    const world = await changedWorld();
    const unpacked = await mkdtemp(join(directory, 'plain-'));
    await runTar(['--extract', `--file=${file}`, `--directory=${unpacked}`]);
    const data = join(unpacked, 'volume', onVolume.krillData);
    const objects = join(data, 'ca_objects/ca.json');
    await writeFile(objects, (await readFile(objects, 'utf8')).replace('"number"', '"serial"'));
    await expect(krillmanager(world, h1, `restore ${option} ${data}`)).rejects.toThrow(
      'ca_objects/ca.json is not as Krill 0.16 writes it: classes.0.keys.current_set.revision.number',
    );
    expect(world.krillAt()).toBeDefined();
  },
);

test('damaged present data does not stop it', async () => {
  const world = await formedWorld(3);
  for (const path of [content, `${onVolume.krillData}/ca_objects/ca.json`, onVolume.restore]) {
    treeOf(world)?.put(path, '{"revi', rootOnly);
  }
  const { json } = await krillmanager(world, h1, `restore --yes --json ${file}`);
  expect(json).toMatchObject({ ok: true, unreadable: expect.stringContaining('no JSON') });
});

test('Ctrl-C ends it while it waits for Krill', async () => {
  const world = await changedWorld();
  let interrupt = (): void => undefined;
  const restore = krillmanager(world, h1, `restore --yes ${file}`, {
    replace: ({ clock }) => ({
      onInterrupt: (listener) => {
        interrupt = listener;
        return () => undefined;
      },
      clock: { ...clock, now: () => clock.now(), sleep: async () => interrupt() },
    }),
  });
  await expect(restore).rejects.toThrow(/^interrupted in step \d of 6/);
});

test('it can die anywhere', async () => {
  const changes = await crashAnywhere({
    prepare: changedWorld,
    command: (world, conditions) => krillmanager(world, h1, `restore --yes ${file}`, conditions),
    check: requireRestored,
  });
  expect(changes).toBeGreaterThan(20);
}, 600_000);

test('a Krill with other URIs needs a cluster with these, and the refusal names the keys', async () => {
  const uris = { rrdpPath: '/', rrdpPort: 3000, rsyncModule: 'rpki' };
  const other = freshWorld({ nodes: 1 });
  await initWith(other, [h1], { more: { uris } });
  const made = (await krillmanager(other, h1, `backup --json ${directory}/other.tgz`)).json.file;
  await expect(
    krillmanager(await formedWorld(1), h1, `restore --yes ${made}`),
  ).rejects.toMatchObject({
    hint: expect.stringMatching(
      /uris.rrdpPath: \/, .*uris.rrdpPort: 3000, .*uris.rsyncModule: rpki$/,
    ),
  });
  expect((await krillmanager(other, h1, `restore --yes ${made}`)).code).toBe(0);
});
