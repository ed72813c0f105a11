import { execFileSync } from 'node:child_process';
import { mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PassThrough, type Readable } from 'node:stream';
import { beforeEach, expect, test } from '@jest/globals';
import type { KrillKey } from '@krillmanager/core';
import { readRepository } from '@krillmanager/krill-data';
import { session } from '@krillmanager/krill-data/testing/sample-data';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { backupList } from './backup-list.ts';
import { backupName, makeBackup } from './make-backup.ts';
import { openBackup } from './open-backup.ts';

let root: string;
beforeEach(() => {
  root = temporaryDirectory();
});

async function put(directory: string, files: Readonly<Record<string, object>>): Promise<void> {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, directory, path)), { recursive: true });
    await writeFile(join(root, directory, path), JSON.stringify(content));
  }
}

/** A copy as Krill's supervisor writes it. */
async function copyOf(files: Readonly<Record<string, object>>, listed: readonly string[]) {
  await put('copy', { ...files, 'copy.json': { files: listed, stoodStillMs: 1 } });
  const copy = new PassThrough();
  copy.end(
    execFileSync('tar', ['-c', '-C', join(root, 'copy'), ...(await readdir(join(root, 'copy')))]),
  );
  return copy;
}

const volume = {
  'cluster.json': { id: 'c' },
  'config/settings.json': {},
  'krill/data/cas/a/command-0.json': {},
  'krill/guard/admin-token': {},
  'krill/guard/lock.a': {},
  'krill/guard/.room.1': {},
  'krill/ta/ta.tal': {},
  'nodes/10.0.0.1/member.json': {},
  'tls/server.key': {},
  'tls/acme/account.json': {},
};

async function make(
  krill: Readable,
  progress: (line: string) => void = () => undefined,
  missingKeys: KrillKey[] = [],
  name = 'b.tgz',
  allowsGaps = false,
  commands?: Buffer,
) {
  await put('volume', volume);
  return makeBackup(join(root, name), {
    krill,
    progress,
    allowsGaps,
    commands,
    isNameGenerated: name !== 'b.tgz',
    check: async () => ({ missingKeys }),
    volume: join(root, 'volume'),
    configuration: 'domains: a.test',
    release: '1',
    cluster: 'c',
    now: new Date('2026-12-23T03:04:05.678Z'),
  });
}

test('an archive has all files, their hashes, and mode 0600', async () => {
  const krill = { 'cas/a/command-0.json': { a: 1 }, 'tasks/pending/gone': {} };
  const made = await make(await copyOf(krill, ['cas/a/command-0.json']));
  const archive = await readFile(made.file);
  expect(made).toMatchObject({ bytes: archive.length, objects: 0 });
  expect((await stat(made.file)).mode & 0o777).toBe(0o600);
  const list = JSON.parse(execFileSync('tar', ['-xzOf', made.file, backupList]).toString('utf8'));
  expect(Object.keys(list.files)).toEqual([
    'krillmanager.yaml',
    'volume/cluster.json',
    'volume/config/settings.json',
    'volume/krill/data/cas/a/command-0.json',
    'volume/krill/guard/admin-token',
    'volume/krill/ta/ta.tal',
    'volume/tls/acme/account.json',
    'volume/tls/server.key',
  ]);
  const unpacked = join(root, 'unpacked');
  await mkdir(unpacked);
  execFileSync('tar', ['-xzf', made.file, '-C', unpacked]);
  const sums = Object.entries(list.files).map(([path, hash]) => `${hash}  ${path}\n`);
  execFileSync('sha256sum', ['--check', '--quiet'], { cwd: unpacked, input: sums.join('') });
  expect((await readdir(root)).toSorted()).toEqual(['b.tgz', 'copy', 'unpacked', 'volume']);
});

test('a copy that ends early leaves nothing', async () => {
  const cut: Readable = new PassThrough({
    read: () => void cut.destroy(new Error('the connection was lost')),
  });
  await expect(make(cut)).rejects.toThrow();
  const whole = await copyOf({}, ['cas/a/command-0.json']);
  await expect(make(whole)).rejects.toThrow('lacks cas/a/command-0.json');
  expect(await readdir(root)).toEqual(['copy', 'volume']);
});

test('a backup without a key is written, is marked, and replaces no complete one', async () => {
  const complete = await make(await copyOf({}, []));
  const before = await readFile(complete.file);
  const missingKeys: KrillKey[] = [{ id: 'AB12', owner: 'repository' }];
  const made = await make(await copyOf({}, []), undefined, missingKeys);
  expect(made).toMatchObject({ file: join(root, 'b.incomplete.tgz'), missingKeys });
  const list = JSON.parse(execFileSync('tar', ['-xzOf', made.file, backupList]).toString('utf8'));
  expect([list.missingKeys, await readFile(complete.file)]).toEqual([['AB12'], before]);
});

test('the name has the time in UTC', () => {
  expect(backupName(new Date('2026-12-23T03:04:05.678Z'))).toBe('backup-20261223-030405.tgz');
});

test('published objects are those of the last state and of the changes since', async () => {
  const staged = { b: { Publish: {} }, a: { Withdraw: {} } };
  const delta = { publishes: [{ uri: 'c' }], updates: [], withdraws: [{ uri: 'b' }] };
  await put('data/pubd_objects/0', {
    'snapshot.json': {
      revision: 7,
      rsync: { base_uri: 'rsync://s.test/repo/' },
      rrdp: {
        rrdp_base_uri: 'https://r.test/rrdp/',
        session,
        snapshot: { publishers_current_objects: { one: { a: '', d: '' }, two: { e: '' } } },
        staged_elements: { one: staged },
      },
    },
    'wal-6.json': { changes: [{ type: 'publisher_removed', publisher: 'one' }] },
    'wal-7.json': { changes: [{ type: 'rrdp_delta_staged', publisher: 'one', delta }] },
    'wal-8.json': { changes: [{ type: 'publisher_removed', publisher: 'two' }] },
  });
  expect(await readRepository(join(root, 'data'))).toEqual({
    objects: new Set(['d', 'c']),
    publishers: new Map([['one', new Set(['d', 'c'])]]),
    rrdp: 'https://r.test/rrdp/',
    rsync: 'rsync://s.test/repo/',
  });
  expect(await readRepository(join(root, 'none'))).toBe(null);
});

test('lost data gives no backup, but a cluster that waits for its data does', async () => {
  const { file } = await make(await copyOf({}, []));
  const before = await readFile(file);
  await put('volume', { 'krill/guard/state.json': { state: 'initialised' } });
  await expect(make(await copyOf({}, []))).rejects.toThrow('its data directory is empty');
  expect(await readFile(file)).toEqual(before);
  await make(await copyOf({ 'keys/a': {} }, ['keys/a']));
});

test('a backup says how far it is', async () => {
  const output: string[] = [];
  await make(await copyOf({ 'keys/a': {} }, ['keys/a']), (line) => output.push(line));
  expect(output).toEqual(['11 kB are copied', 'packing 0 objects']);
});

test.each(['copy/pubd_objects', 'volume/krill/guard/state.json'])(
  'a link of Krill as %s is neither followed nor packed',
  async (link) => {
    await put('outside', { '0/snapshot.json': {} });
    await mkdir(dirname(join(root, link)), { recursive: true });
    await symlink(join(root, 'outside'), join(root, link));
    const { file } = await make(await copyOf({ 'keys/a': {} }, ['keys/a']));
    expect(execFileSync('tar', ['-tvf', file]).toString()).not.toContain(' -> ');
  },
);

test('backups of the same second get a name each', async () => {
  const name = backupName(new Date('2026-12-23T03:04:05Z'));
  const files = { 'cas/a/command-0.json': {} };
  const copies = [await copyOf(files, Object.keys(files)), await copyOf(files, Object.keys(files))];
  await writeFile(join(root, name), 'the first');
  const made = await Promise.all(copies.map((copy) => make(copy, undefined, [], name)));
  expect(made.map(({ file }) => file).toSorted()).toEqual(
    ['06', '07'].map((second) => join(root, `backup-20261223-0304${second}.tgz`)),
  );
  expect(await readFile(join(root, name), 'utf8')).toBe('the first');
});

test('a gap in the commands gives no backup, or an incomplete one that still opens', async () => {
  await put('volume', { 'krill/guard/state.json': { state: 'initialised' } });
  const command = { time: '2027-01-02T03:04:05Z', version: 0 };
  const files = { 'cas/a/command-0.json': command, 'cas/a/command-2.json': command };
  const copy = () => copyOf(files, Object.keys(files));
  await expect(make(await copy())).rejects.toThrow('cas/a/command-1.json is missing');
  const { file, gaps } = await make(await copy(), undefined, [], 'b.tgz', true);
  expect([file, gaps]).toEqual([join(root, 'b.incomplete.tgz'), ['cas/a/command-1.json']]);
  await mkdir(join(root, 'opened'));
  expect((await openBackup(file, join(root, 'opened'))).lostChanges).toEqual([
    expect.stringContaining('command-1.json'),
  ]);
});

test("another node's archive of commands stands in for that of the volume, and brings nothing else", async () => {
  await put('volume', { 'config/commands/slow.jsonl': {} });
  await put('peer', { 'config/commands/quick.jsonl': {}, 'config/other.json': {} });
  const commands = execFileSync('tar', ['-c', '-C', join(root, 'peer'), 'config']);
  const files = { 'cas/a/command-0.json': {} };
  const { file } = await make(
    await copyOf(files, Object.keys(files)),
    undefined,
    [],
    'b.tgz',
    false,
    commands,
  );
  expect(
    execFileSync('tar', ['-tf', file], { encoding: 'utf8' })
      .match(/config\/.*json.*/g)
      ?.sort(),
  ).toEqual(['config/commands/quick.jsonl', 'config/settings.json']);
});
