import { execFileSync } from 'node:child_process';
import { copyFile, mkdir, readdir, truncate, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { findBackupsIn } from '@krillmanager/backup/inventory/node-backups';
import type { Ip, KrillKey } from '@krillmanager/core';
import { RemoteServer, remoteKinds } from '@krillmanager/testkit/remote-server';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { addresses, formedWorld, freshWorld } from './crash-scenarios.ts';
import type { FakeWorld } from './fake-world.ts';
import { initWith, krillmanager } from './run-command.ts';
import { snapshot } from './snapshot.ts';

const nodes = addresses(3);
const [h1, h2, h3] = nodes as unknown as [Ip, Ip, Ip];
const older = 'backup-20200101-010000.tgz';

let [world, directory, file] = [] as unknown as [FakeWorld, string, string];
beforeAll(async () => {
  [world, directory] = [await formedWorld(3), temporaryDirectory()];
  file = (await krillmanager(world, h1, `backup --json ${directory}`)).json.file;
  await copyFile(file, join(directory, older));
  await truncate(join(directory, older), 10);
});

/** The first node has the backups, and the second has none. */
const run = (line: string, silentNode?: Ip) =>
  krillmanager(world, h1, line, {
    replace: () => ({
      findBackupsOn: async (node) => {
        if (node === silentNode) throw new Error('no answer');
        return (node ?? h1) === h1 ? findBackupsIn(directory) : [];
      },
    }),
  });

test.each(['ls', 'status', 'vault:', 'vault:krill.tgz'])(
  'backup %s writes no file',
  async (word) => {
    await expect(run(`backup ${word}`)).rejects.toMatchObject({
      exitCode: 2,
      hint: expect.stringContaining(`./${word}`),
    });
    expect(await readdir('.')).not.toContain(word);
  },
);

test('list finds backups by their content, and marks a damaged one', async () => {
  const other = temporaryDirectory();
  await copyFile(file, join(other, 'before-upgrade'));
  await writeFile(join(other, 'notes.tgz'), 'no backup');
  await mkdir(join(other, 'outvoted'));
  expect(await findBackupsIn(other)).toMatchObject([{ file: join(other, 'before-upgrade') }]);
  const { code, stdout, stderr } = await run('backup list');
  expect(stdout.trimEnd().split('\n').slice(1)).toEqual([
    expect.stringMatching(`^  2020-01-01 01:00 +1 kB +${h1} +${directory}/${older} +damaged$`),
    expect.stringMatching(`${h1} +${file}$`),
    expect.stringContaining('No backup was tried yet'),
  ]);
  expect([code, stderr]).toEqual([0, expect.stringContaining('backup.remote is not set')]);
});

test('a silent node fails the list, which still has the others', async () => {
  const { code, json } = await run('backup --json list', h3);
  expect(code).toBe(1);
  expect(json).toMatchObject({ ok: false, backups: [{}, { file }], notListed: [{ place: h3 }] });
});

test('verify takes the newest backup, and changes nothing', async () => {
  const before = await snapshot(world, h1);
  expect((await run('backup verify --json')).json).toMatchObject({ ok: true, file, objects: 1 });
  expect(await snapshot(world, h1)).toBe(before);
});

test('verify fails for a damaged backup, and for one without a key', async () => {
  await expect(run(`backup verify ${directory}/${older}`)).rejects.toThrow('is damaged');
  const missingKeys: KrillKey[] = [{ id: 'AB', owner: 'ca', ca: 'ca' }];
  const replace = () => ({ checkData: async () => ({ missingKeys, hsmKeys: [] }) });
  const { code, stdout } = await krillmanager(world, h1, `backup verify ${file}`, { replace });
  expect([code, stdout]).toEqual([1, expect.stringContaining('lacks the key AB')]);
});

describe.each(remoteKinds)('with a crypt remote on %s', (kind) => {
  let server: RemoteServer;
  let copy: string;
  const rclone = (...argv: string[]) => execFileSync('rclone', argv, { env: process.env });
  beforeAll(async () => {
    server = new RemoteServer('127.0.18.31', temporaryDirectory(), kind);
    await server.start();
    for (const [name, password] of Object.entries({ vault: 'right', guess: 'mistaken' }))
      rclone('config', 'create', name, 'crypt', 'remote=store:bucket', `password=${password}`);
    copy = `vault:lost-host/${basename(file)}`;
    rclone('copyto', file, copy);
    rclone('copyto', join(directory, older), `vault:h1/${older}`);
  });
  afterAll(() => server.stop());

  test('list, verify and restore read it', async () => {
    const cluster = await formedWorld(3);
    await initWith(cluster, nodes, { more: { backup: { remote: 'vault:' } } });
    const replace = () => ({ findBackupsOn: async () => [] });
    expect((await krillmanager(cluster, h2, 'backup list --json', { replace })).json).toMatchObject(
      {
        ok: true,
        backups: [{ file: `vault:h1/${older}` }, { file: copy, isRemote: true }],
        notes: [],
      },
    );
    for (const place of ['vault:', 'vault:lost-host/'])
      expect((await run(`backup verify --json ${place}`)).json).toMatchObject({
        ok: true,
        file: copy,
      });
    expect((await krillmanager(cluster, h1, `restore --yes --json ${copy}`)).json.ok).toBe(true);
  });

  test('a server without a cluster lists it, and is told of a wrong password', async () => {
    const list = async (remote: string) =>
      (await krillmanager(freshWorld({ nodes: 1 }), h1, `backup list --json ${remote}`)).json;
    expect((await list('vault:')).backups).toHaveLength(2);
    expect((await list('guess:')).notes).toEqual([expect.stringContaining('does not decrypt')]);
    expect(await list('typo:')).toMatchObject({ ok: false, notListed: [{ place: 'typo:' }] });
  });

  test.each(['vault:', 'vault:h1', 'vault:h1/gone.tgz'])('restore fetches no %s', async (path) => {
    await expect(run(`restore --yes ${path}`)).rejects.toMatchObject({
      message: `there is no file ${path}`,
      hint: expect.stringContaining('backup list vault:'),
    });
  });
});
