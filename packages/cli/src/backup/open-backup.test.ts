import { execFileSync } from 'node:child_process';
import {
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  rm,
  symlink,
  utimes,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { openSettings } from '@krillmanager/core';
import { backupList, hashesOf } from './backup-list.ts';
import { compareData, describeChange } from './compare-data.ts';
import { openBackup } from './open-backup.ts';
import { putData } from './put-data.ts';
import { readRepository } from './read-repository.ts';
import { renewChanged, renewData } from './renew-data.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'restore-test-'));
  await mkdir(join(root, 'work'));
});
afterEach(() => rm(root, { recursive: true }));

const session = '88044fa0-fc5a-4c80-838e-e6edc89a3be9';
const repository = (objects: object, host = 'r.test') => ({
  revision: 0,
  rrdp: {
    rrdp_base_uri: `https://${host}/rrdp/`,
    session,
    snapshot: { publishers_current_objects: { ca: objects } },
  },
  rsync: { base_uri: 'rsync://s.test/repo/' },
});
const ofCa = {
  revision: { number: 7, this_update: '2026-12-01T00:00:00Z', next_update: '2026-12-02T00:00:00Z' },
  crl: { serial: '7' },
};
const data = {
  'cas/ca/command-0.json': {},
  'ca_objects/ca.json': ofCa,
  'pubd_objects/0/snapshot.json': repository({ a: '', b: '' }),
  'ta_signer/ta/command-1.json': { signed: ofCa },
  'properties/main/snapshot.json': { krill_version: '0.16.1' },
};

async function put(directory: string, files: Readonly<Record<string, object>> = data) {
  for (const [path, content] of Object.entries(files)) {
    await mkdir(dirname(join(root, directory, path)), { recursive: true });
    await writeFile(join(root, directory, path), JSON.stringify(content, null, 2));
  }
}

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
  const list = { format: 1, release: '9', madeAt: '2026-12-01T10:00:00.000Z', files };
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
  ['was made by a later release, 9', { format: 2 }],
])('an archive that %s is refused', async (words, changed) => {
  await ownArchive((list) => Object.assign(list, changed));
  await expect(open('b.tgz')).rejects.toThrow(words);
});

test('foreign files are refused with a reason', async () => {
  await writeFile(join(root, 'text'), 'no archive');
  await expect(open('nowhere')).rejects.toThrow('there is no file');
  await expect(open('text')).rejects.toThrow('damaged, or no tar archive');
  await rm(join(root, 'work/content'), { recursive: true });
  await put('foreign', { 'a/b.json': {} });
  await expect(open('foreign')).rejects.toThrow('contains no data of a Krill');
});

const settings = openSettings({
  domains: { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'private' },
  nodes: ['10.0.0.1'],
  release: '1',
});
const opened = (version: string | null = null) => ({
  ...{ data: join(root, 'old'), trustAnchor: '', krillVersion: version },
  madeAtMs: 0,
});

test('the change lists the objects that come back and those that disappear', async () => {
  await put('old');
  const present = { 'pubd_objects/0/snapshot.json': repository({ b: '', c: '', d: '' }) };
  await put('volume/krill/data', present);
  const compared = await compareData(opened(), settings, join(root, 'volume'));
  expect(compared).toMatchObject({ objects: 2, added: 1, removed: 2 });
});

const asRoot = process.getuid?.() === 0 ? test : test.skip;
asRoot(
  "Krill's user gets all directories and files, and nothing that Krill makes again",
  async () => {
    await put('old', {
      ...data,
      'repo/rrdp/notification.xml': {},
      'archive_cas/old': {},
      'krill.conf': {},
    });
    const to = join(root, 'volume');
    await putData(join(root, 'old'), to, () => undefined);
    const found = execFileSync('find', [to, '-printf', '%U %m %P\n']).toString().trim().split('\n');
    expect(found.toSorted()).toEqual(
      [
        '1012 711 ',
        ...['ca_objects', 'cas', 'cas/ca', 'properties', 'properties/main', 'pubd_objects'].map(
          (name) => `1012 700 ${name}`,
        ),
        ...['ta_signer', 'ta_signer/ta'].map((name) => `1012 700 ${name}`),
        '1012 700 pubd_objects/0',
        ...Object.keys(data).map((name) => `1012 600 ${name}`),
      ].toSorted(),
    );
  },
);

test('data that does not fit this cluster is refused', async () => {
  await put('old');
  const compare = (mode: object) => compareData(opened(), { ...settings, ...mode }, root);
  const elsewhere = { krill: { mode: 'third-party', ca: 'ca' } };
  await expect(compare(elsewhere)).rejects.toThrow('third party');
  await put('old', { 'pubd_objects/0/snapshot.json': repository({}, 'other.test') });
  await expect(compare({})).rejects.toThrow('https://other.test/rrdp/');
});

const read = async (name: string) => JSON.parse(await readFile(join(root, name), 'utf8'));
const revisionOf = async (name: string) => (await read(`old/ca_objects/${name}`)).revision;
const hourMs = 3_600_000;
const renew = () => renewData(join(root, 'old'), join(root, 'present'), 0, hourMs);

test('relying parties take what follows from older data', async () => {
  await put('old');
  const tasks = join(root, 'old/tasks/pending');
  const others = ['1797999081000-sync_repo_ca'];
  const issuing = ['1797999081000-all_cas_republish_if_needed', '1801638300000-renew_testbed_ta'];
  for (const task of [...others, ...issuing]) {
    await put('old/tasks/pending', { [task]: {} });
  }
  expect(await renew()).toBe(true);
  expect(await readdir(tasks)).toEqual(others);
  const begun = (await read('old/pubd_objects/0/snapshot.json')).rrdp.session;
  expect(begun).toMatch(/^[\da-f-]{36}$/);
  expect(begun).not.toBe(session);
  const { revision, crl } = await read('old/ca_objects/ca.json');
  const number = hourMs;
  expect(revision).toEqual({ ...ofCa.revision, number, next_update: '1970-01-01T09:00:00.000Z' });
  expect(crl).toEqual(ofCa.crl);
  const anchor = await read('old/ta_signer/ta/command-1.json');
  expect(anchor.signed.revision).toEqual({ ...ofCa.revision, number });
  expect(await renewData(join(root, 'none'), '', 0, 0)).toBe(false);
});

const issued = (number: number) => ({ revision: { ...ofCa.revision, number } });

test('manifests get higher numbers than those before the restore', async () => {
  await put('old');
  await put('present', { 'ca_objects/ca.json': issued(9_000_000) });
  await renew();
  expect((await revisionOf('ca.json')).number).toBeGreaterThan(9_000_000);
});

test('a newer backup gets higher numbers than an older one, whose restored data was lost', async () => {
  const nowMs = Date.parse('2026-12-01');
  const restored = async (madeAtMs: number, atMs: number): Promise<number> => {
    await put('old');
    await renewData(join(root, 'old'), join(root, 'lost'), madeAtMs, atMs);
    return (await revisionOf('ca.json')).number;
  };
  const first = await restored(nowMs - 700 * hourMs, nowMs);
  // Krill has issued ten manifests a second in the hour between.
  expect(await restored(nowMs - hourMs, nowMs + hourMs)).toBeGreaterThan(first + 36_000);
});

test('Krill issues new manifests only where relying parties have later ones, and not all at once', async () => {
  const names = Array.from({ length: 101 }, (_, at) => `ca_objects/${at}.json`);
  await put(
    'old',
    Object.fromEntries([...names, 'ca_objects/ca.json'].map((name) => [name, ofCa])),
  );
  await put('present', Object.fromEntries(names.map((name) => [name, issued(8)])));
  await put('present', { 'ca_objects/ca.json': ofCa });
  await renew();
  expect((await revisionOf('ca.json')).next_update).toBe(ofCa.revision.next_update);
  const due = names.map(async (name) => (await read(`old/${name}`)).revision.next_update);
  const times = (await Promise.all(due)).toSorted();
  expect([times[0], times[99], times[100]]).toEqual([
    '1970-01-01T09:00:00.000Z',
    '1970-01-01T09:00:00.000Z',
    '1970-01-01T09:05:00.000Z',
  ]);
});

test('a CA that changes while the data is copied gets a new manifest, too', async () => {
  const both = { 'ca_objects/ca.json': ofCa, 'ca_objects/b.json': ofCa };
  await put('old', both);
  await put('present', both);
  const now = Date.now();
  await utimes(join(root, 'present/ca_objects/b.json'), 1, 1);
  await renewChanged(join(root, 'old'), join(root, 'present'), now);
  const next_update = new Date(now).toISOString();
  expect(await revisionOf('ca.json')).toEqual({ ...ofCa.revision, next_update });
  expect(await revisionOf('b.json')).toEqual(ofCa.revision);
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

test('damaged data can be replaced', async () => {
  await put('old');
  await put('volume/krill/data');
  await writeFile(join(root, 'volume/krill/data/pubd_objects/0/snapshot.json'), '{"revi');
  const change = await compareData(opened(), settings, join(root, 'volume'));
  expect(describeChange(change).join()).toContain('the present data cannot be read');
});

test('all objects of a repository of several megabytes are found', async () => {
  const uris = Array.from({ length: 2000 }, (_, at) => `rsync://s.test/repo/ca/0/${at}.roa`);
  const objects = Object.fromEntries(uris.map((uri) => [uri, 'MI+/'.repeat(600)]));
  await put('old', { 'pubd_objects/0/snapshot.json': repository(objects) });
  expect(await renew()).toBe(true);
  expect((await readRepository(join(root, 'old')))?.objects).toEqual(new Set(uris));
});

asRoot('no file is copied to the volume after a failure', async () => {
  await put('old', Object.fromEntries(Array.from({ length: 100 }, (_, at) => [`keys/${at}`, {}])));
  let copied = 0;
  const failing = putData(join(root, 'old'), join(root, 'volume'), (done) => {
    copied = done;
    if (done === 1) throw new Error('no space');
  });
  await expect(failing).rejects.toThrow('no space');
  expect(copied).toBeLessThan(100);
  expect(await readdir(join(root, 'volume/keys'))).toHaveLength(copied);
});
