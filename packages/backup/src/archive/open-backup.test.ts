import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { put, root } from '@krillmanager/krill-data/testing/test-directory';
import { oldKrillData } from '@krillmanager/testkit/old-krill-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { backupList, hashesOf } from './backup-list.ts';
import { openBackup } from './open-backup.ts';

const open = (file: string) => openBackup(join(root, file), join(root, 'work'));
const pack = (directory: string, option = '-czf') =>
  execFileSync('tar', [option, join(root, 'b.tgz'), '-C', join(root, directory), '.']);

test.each(['krill/data', 'var/lib/krill'])(
  'plain data in %s is found, also in an archive',
  async (at) => {
    await put(`plain/${at}`);
    expect(await open(`plain/${at}`)).toMatchObject({ krillVersion: '0.16.1' });
    await rm(join(root, 'work'), { recursive: true });
    await mkdir(join(root, 'work'));
    pack('plain', '-cf');
    const opened = await open('b.tgz');
    expect(await readFile(join(opened.data, 'ca_objects/ca.json'), 'utf8')).toContain(
      '"number": 7',
    );
  },
);

async function ownArchive(change: (list: Record<string, unknown>) => void): Promise<void> {
  await put('own/volume/krill/data');
  const files = await hashesOf(join(root, 'own'));
  const madeAt = '2026-12-01T10:00:00.000Z';
  const list = { format: 1, release: '9', madeAt, cluster: 'c1', objects: 2, files };
  change(list);
  await writeFile(join(root, 'own', backupList), JSON.stringify(list));
  pack('own');
}

test('an own archive opens if all its files are as they were', async () => {
  await ownArchive(() => undefined);
  const { madeAtMs, data: found } = await open('b.tgz');
  expect(new Date(madeAtMs).toISOString()).toBe('2026-12-01T10:00:00.000Z');
  expect(found).toBe(join(root, 'work/content/volume/krill/data'));
});

const path = 'volume/krill/data/ca_objects/ca.json';
test.each([
  ['has a damaged', { files: { [path]: '00' } }],
  ['lacks other', { files: { other: '00' } }],
  ['was made by a later release, 9', { format: 2, files: 'in another form' }],
])('an archive that %s is refused', async (words, changed) => {
  await ownArchive((list) => Object.assign(list, changed));
  await expect(open('b.tgz')).rejects.toThrow(words);
});

test.each([
  { files: undefined },
  { files: { [path]: null } },
  { madeAt: 'yesterday' },
  { cluster: 7 },
  { objects: undefined },
  { release: undefined },
])('a list with %p is damaged', async (changed) => {
  await ownArchive((list) => Object.assign(list, changed));
  await expect(open('b.tgz')).rejects.toThrow(/backup.json in .* is damaged/);
});

test('a copy that rclone has encrypted is not called damaged', async () => {
  await ownArchive(() => undefined);
  const password = execFileSync('rclone', ['obscure', 'example'], { encoding: 'utf8' }).trim();
  const vault = `:crypt,remote='${root}/store',password='${password}':`;
  execFileSync('rclone', ['--config=/dev/null', 'copy', join(root, 'b.tgz'), vault]);
  const [stored] = await readdir(join(root, 'store'));
  await expect(open(`store/${stored}`)).rejects.toMatchObject({
    message: expect.stringContaining('is still encrypted by rclone'),
    hint: expect.stringContaining('backup list vault:'),
  });
});

test('foreign files are refused with a reason', async () => {
  await writeFile(join(root, 'text'), 'no archive');
  await expect(open('nowhere')).rejects.toThrow('there is no file');
  await expect(open('text')).rejects.toThrow('damaged, or no tar archive');
  await rm(join(root, 'work/content'), { recursive: true });
  await put('foreign', { 'a/b.json': {} });
  await expect(open('foreign')).rejects.toThrow('contains no data of a Krill');
});

test.each(['plain', 'b.tgz'])('%s is refused if its keys are behind a link', async (file) => {
  await put('plain');
  await put('safe', { key: {} });
  await symlink(join(root, 'safe'), join(root, 'plain/keys'));
  pack('plain');
  await expect(open(file)).rejects.toThrow(/^keys in .+ is a symbolic link/);
});

test('the data directory itself may be a link, and so may its published files', async () => {
  await put('plain');
  await symlink(join(root, 'nowhere'), join(root, 'plain/repo'));
  await symlink(join(root, 'plain'), join(root, 'link'));
  expect(await open('link')).toMatchObject({ krillVersion: '0.16.1' });
});

test('a data directory is as old as its last change', async () => {
  await put('plain/data');
  for (const name of ['cas', 'ca_objects', 'pubd_objects/0']) {
    await utimes(join(root, 'plain/data', name), 5, 5);
  }
  expect((await open('plain')).madeAtMs).toBe(5000);
});

test('data with an empty file is refused, with its name', async () => {
  await put('plain');
  await writeFile(join(root, 'plain/cas/ca/command-1.json'), '');
  await expect(open('plain')).rejects.toThrow('is damaged: cas/ca/command-1.json is empty');
});

test('a Docker volume is found by its full path, with its krill.conf and without its log', async () => {
  const data = 'plain/var/lib/docker/volumes/krill/_data';
  await put(data);
  for (const name of ['krill.conf', 'krill.log', 'krill.log.1'])
    await writeFile(join(root, data, name), 'x');
  pack('plain');
  for (const file of ['b.tgz', 'plain']) {
    const opened = await open(file);
    expect(opened.krillConf).toBe(join(opened.data, 'krill.conf'));
    expect((await readdir(opened.data)).filter((name) => name.includes('.log'))).toEqual([]);
    await rm(join(root, 'work/content'), { recursive: true });
  }
});

test('two data directories are refused, with both names', async () => {
  for (const name of ['backup', 'data']) await put(`plain/${name}`);
  pack('plain');
  await expect(open('b.tgz')).rejects.toThrow('several data directories: backup, data');
});

test('the version V0_9_0 is 0.9.0', async () => {
  await mkdir(join(root, 'plain/cas'), { recursive: true });
  await writeFile(join(root, 'plain/cas/version'), '"V0_9_0"');
  expect(await open('plain')).toMatchObject({ krillVersion: '0.9.0' });
});

test.each(['krill/ta', 'krill/guard', 'tls', 'config', 'krill/data/status'])(
  'a link as %s in an archive leads nowhere',
  async (link) => {
    await put('outside', { secret: {} });
    await put('own/volume/krill/data');
    await symlink(join(root, 'outside'), join(root, 'own/volume', link));
    await ownArchive(() => undefined);
    const { secrets } = await open('b.tgz');
    expect(existsSync(join(secrets, link, 'secret'))).toBe(false);
    expect(await readdir(join(root, 'outside'))).toEqual(['secret']);
  },
);

test.each(['volume', 'volume/krill', 'volume/krill/data'])(
  'an archive is refused if %s is a link to data of this server',
  async (link) => {
    await ownArchive((list) => Object.assign(list, { files: {} }));
    await rename(join(root, 'own', link), join(root, 'outside'));
    await symlink(join(root, 'outside'), join(root, 'own', link));
    pack('own');
    await expect(open('b.tgz')).rejects.toThrow('contains no data of a Krill');
  },
);

test('the list of an archive cannot name a file outside it', async () => {
  await put('outside', { secret: {} });
  const files = { '../../outside/secret': Object.values(await hashesOf(join(root, 'outside')))[0] };
  await ownArchive((list) => Object.assign(list, { files }));
  await expect(open('b.tgz')).rejects.toThrow('lacks ../../outside/secret');
});

test("of a directory, nothing but Krill's data is copied, and nothing at all of a wrong one", async () => {
  await mkdir(join(root, 'share'));
  await writeFile(join(root, 'share/other.tgz'), 'large');
  const copied = async () => (await readdir(join(root, 'work'), { recursive: true })).join();
  await expect(open('share')).rejects.toThrow('contains no data of a Krill');
  expect(await copied()).toBe('content');
  await rm(join(root, 'work/content'), { recursive: true });
  await put('share/krill/data');
  await open('share');
  expect(await copied()).not.toContain('other.tgz');
});

test('a compressed archive may come from a pipe', async () => {
  const pipe = join(temporaryDirectory(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const writing = writeFile(pipe, await readFile(oldKrillData('0.16.2')));
  expect(await openBackup(pipe, temporaryDirectory())).toMatchObject({ krillVersion: '0.16.2' });
  await writing;
});
