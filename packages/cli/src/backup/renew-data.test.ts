import { readdir, readFile, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { ofCa, put, repository, root, session } from '../testing/krill-data.ts';
import { readRepository } from './read-repository.ts';
import { renewChanged, renewData } from './renew-data.ts';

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

test('all objects of a repository of several megabytes are found', async () => {
  const uris = Array.from({ length: 2000 }, (_, at) => `rsync://s.test/repo/ca/0/${at}.roa`);
  const objects = Object.fromEntries(uris.map((uri) => [uri, 'MI+/'.repeat(600)]));
  await put('old', { 'pubd_objects/0/snapshot.json': repository(objects) });
  expect(await renew()).toBe(true);
  expect((await readRepository(join(root, 'old')))?.objects).toEqual(new Set(uris));
});
