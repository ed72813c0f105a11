import { readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { hourMs } from '@krillmanager/core';
import { readRepository } from '../repository.ts';
import { caObjects, repository, revision, session } from '../testing/sample-data.ts';
import { put, root } from '../testing/test-directory.ts';
import { beginSession } from './begin-session.ts';
import { checkManifests, outdateChanged, raiseManifests } from './raise-manifests.ts';

const read = async (name: string) => JSON.parse(await readFile(join(root, name), 'utf8'));
const revisionOf = async (name: string) =>
  (await read(`old/ca_objects/${name}`)).classes[0].keys.current_set.revision;
const raise = (madeAtMs = 0, nowMs = hourMs, issuedBeforeMs = 8 * hourMs) =>
  raiseManifests(join(root, 'old'), join(root, 'present'), { madeAtMs, nowMs, issuedBeforeMs });

test('a Krill that renews an hour before the end issues its manifests at once, too', async () => {
  await put('old');
  await raise(0, hourMs, hourMs);
  expect((await revisionOf('ca.json')).next_update).toBe('1970-01-01T02:00:00.000Z');
});

test('relying parties take what follows from older data', async () => {
  await put('old');
  const others = ['1797999081000-sync_repo_ca'];
  const issuing = ['1797999081000-all_cas_republish_if_needed', '1801638300000-renew_testbed_ta'];
  for (const task of [...others, ...issuing]) await put('old/tasks/pending', { [task]: {} });
  await raise();
  await beginSession(join(root, 'old'));
  expect(await readdir(join(root, 'old/tasks/pending'))).toEqual(others);
  const begun = (await read('old/pubd_objects/0/snapshot.json')).rrdp.session;
  expect(begun).toMatch(/^[\da-f-]{36}$/);
  expect(begun).not.toBe(session);
  const raised = { ...revision, number: hourMs };
  expect(await revisionOf('ca.json')).toEqual({
    ...raised,
    next_update: '1970-01-01T09:00:00.000Z',
  });
  expect((await read('old/ta_signer/ta/command-1.json')).objects.revision).toEqual(raised);
});

test('both keys of a key roll are raised, and all else stays, also numbers of 64 bits', async () => {
  const keys = { type: 'staging', current_set: { revision }, staging_set: { revision } };
  await put('old', { 'ca_objects/ca.json': { large: 1, classes: { 0: { keys } } } });
  const file = join(root, 'old/ca_objects/ca.json');
  const large = '"large": 18446744073709551615';
  await writeFile(file, (await readFile(file, 'utf8')).replace('"large": 1', large));
  await raise();
  const text = await readFile(file, 'utf8');
  expect(text).toContain(large);
  expect(text.match(/"number": 3600000/g)).toHaveLength(2);
});

test.each([
  ['ca_objects/ca.json', { classes: { 0: { keys: { type: 'current', current_set: {} } } } }],
  ['ca_objects/ca.json', { classes: { 0: { keys: { type: 'of a later Krill' } } } }],
  ['ta_signer/ta/command-1.json', { objects: { revision: 7 } }],
])('%s is refused if its manifest is not found', async (file, content) => {
  await put('old', { [file]: content });
  await expect(checkManifests(join(root, 'old'))).rejects.toThrow('is not as Krill 0.16 writes it');
});

test('manifests get higher numbers than those before the restore', async () => {
  await put('old');
  await put('present', { 'ca_objects/ca.json': caObjects(9_000_000) });
  await raise();
  expect((await revisionOf('ca.json')).number).toBeGreaterThan(9_000_000);
});

test('a newer backup gets higher numbers than an older one, whose restored data was lost', async () => {
  const nowMs = Date.parse('2026-12-01');
  const restored = async (madeAtMs: number, atMs: number): Promise<number> => {
    await put('old');
    await raise(madeAtMs, atMs);
    return (await revisionOf('ca.json')).number;
  };
  const first = await restored(nowMs - 700 * hourMs, nowMs);
  // Krill has issued ten manifests a second in the hour between.
  expect(await restored(nowMs - hourMs, nowMs + hourMs)).toBeGreaterThan(first + 36_000);
});

test('Krill issues all manifests anew: the outdated ones first, and not all at once', async () => {
  const names = Array.from({ length: 101 }, (_, at) => `ca_objects/${at}.json`);
  await put(
    'old',
    Object.fromEntries([...names, 'ca_objects/ca.json'].map((name) => [name, caObjects()])),
  );
  await put('present', Object.fromEntries(names.map((name) => [name, caObjects(8)])));
  await put('present', { 'ca_objects/ca.json': caObjects() });
  await raise();
  expect((await revisionOf('ca.json')).next_update).toBe('1970-01-01T09:05:00.000Z');
  const due = names.map(async (name) => (await revisionOf(name.split('/')[1] ?? '')).next_update);
  const times = (await Promise.all(due)).toSorted();
  expect([times[0], times[99], times[100]]).toEqual([
    '1970-01-01T09:00:00.000Z',
    '1970-01-01T09:00:00.000Z',
    '1970-01-01T09:05:00.000Z',
  ]);
});

test('a CA that changes while the data is copied gets a new manifest, too', async () => {
  const both = { 'ca_objects/ca.json': caObjects(), 'ca_objects/b.json': caObjects() };
  await put('old', both);
  await put('present', both);
  const now = Date.now();
  await utimes(join(root, 'present/ca_objects/b.json'), 1, 1);
  await outdateChanged(join(root, 'old'), join(root, 'present'), now);
  const next_update = new Date(now).toISOString();
  expect(await revisionOf('ca.json')).toEqual({ ...revision, next_update });
  expect(await revisionOf('b.json')).toEqual(revision);
});

test.each([
  ['before', () => raise()],
  ['during', () => outdateChanged(join(root, 'old'), join(root, 'present'), Date.now())],
])(
  'the next manifest follows the date that a burst %s the copy has reached',
  async (_, restore) => {
    const this_update = '2030-01-01T00:00:07Z';
    const keys = { type: 'current', current_set: { revision: { ...revision, this_update } } };
    await put('old');
    await put('present', { 'ca_objects/ca.json': { classes: { 0: { keys } } } });
    await restore();
    expect(await revisionOf('ca.json')).toMatchObject({ this_update });
  },
);

test('numbers that a reissue has raised during the copy are followed', async () => {
  await put('old');
  await raise();
  const number = 2 * hourMs;
  const keys = { type: 'current', current_set: { revision: { ...revision, number } } };
  await put('present', { 'ca_objects/ca.json': { classes: { 0: { keys } } } });
  await outdateChanged(join(root, 'old'), join(root, 'present'), Date.now());
  expect(await revisionOf('ca.json')).toMatchObject({ number });
  expect((await read('old/ta_signer/ta/command-1.json')).objects.revision).toMatchObject({
    number,
  });
});

test('all objects of a repository of several megabytes are found', async () => {
  const uris = Array.from({ length: 2000 }, (_, at) => `rsync://s.test/repo/ca/0/${at}.roa`);
  const objects = Object.fromEntries(uris.map((uri) => [uri, 'MI+/'.repeat(600)]));
  await put('old', { 'pubd_objects/0/snapshot.json': repository(objects) });
  await beginSession(join(root, 'old'));
  expect((await readRepository(join(root, 'old')))?.objects).toEqual(new Set(uris));
});
