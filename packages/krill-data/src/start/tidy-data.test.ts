import { link, mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { hasDeletedAllCas } from '../cas.ts';
import { prepareData } from './prepare-data.ts';
import {
  dropEmptyEntities,
  dropEmptyPublication,
  dropNewNotification,
  findLeftovers,
  forgetContacts,
} from './tidy-data.ts';

let data: string;

beforeEach(async () => {
  data = temporaryDirectory();
  await mkdir(join(data, '.tmp'));
});

async function heardOf(cas: number): Promise<void> {
  for (let ca = 0; ca < cas; ca += 1)
    await mkdir(join(data, `status/ca-${ca}`), { recursive: true });
}

test('the contacts of many CAs are removed', async () => {
  await heardOf(101);
  await forgetContacts(data);
  expect(await readdir(data)).toEqual(['.tmp']);
  expect(await readdir(join(data, '.tmp'))).toHaveLength(1);
  await (await findLeftovers(data))();
  expect(await readdir(join(data, '.tmp'))).toEqual([]);
});

test('the contacts of few CAs stay', async () => {
  await forgetContacts(data);
  await heardOf(100);
  await forgetContacts(data);
  await (await findLeftovers(data))();
  expect(await readdir(join(data, 'status'))).toHaveLength(100);
});

test('the temporary files of a running Krill are no leftovers', async () => {
  await writeFile(join(data, '.tmp', '.tmpOld'), '');
  const removeLeftovers = await findLeftovers(data);
  await writeFile(join(data, '.tmp', '.tmpNew'), '');
  await removeLeftovers();
  expect(await readdir(join(data, '.tmp'))).toEqual(['.tmpNew']);
});

const named = '<snapshot uri="https://r.test/rrdp/s/2/ab/snapshot.xml"/>';

test.each([
  ['is empty', '', '<snapshot/>', ['s']],
  ['names an empty snapshot', named, '', ['s']],
  ['is whole', named, '<snapshot/>', ['notification.xml', 's']],
])('a notification that %s', async (_, notification, snapshot, left) => {
  const rrdp = join(data, 'repo/rrdp');
  await mkdir(join(rrdp, 's/2/ab'), { recursive: true });
  await writeFile(join(rrdp, 's/2/ab/snapshot.xml'), snapshot);
  await writeFile(join(rrdp, 'notification.xml'), notification);
  await dropEmptyPublication(data);
  expect((await readdir(rrdp)).toSorted()).toEqual(left);
});

test('the temporary name of the notification is removed', async () => {
  const rrdp = join(data, 'repo/rrdp');
  await mkdir(rrdp, { recursive: true });
  await writeFile(join(rrdp, 'notification.xml'), named);
  await link(join(rrdp, 'notification.xml'), join(rrdp, 'new-notification.xml'));
  await dropNewNotification(data);
  expect(await readdir(rrdp)).toEqual(['notification.xml']);
});

test('only an entity without any file is removed', async () => {
  for (const name of ['empty', 'odd'])
    await mkdir(join(data, 'signers', name), { recursive: true });
  for (const name of ['version', 'odd/.unknown']) await writeFile(join(data, 'signers', name), '');
  await dropEmptyEntities(data);
  expect((await readdir(join(data, 'signers'))).toSorted()).toEqual(['odd', 'version']);
});

test('the directory of a CA that was never stored is removed', async () => {
  for (const ca of ['empty', 'new']) await mkdir(join(data, 'cas', ca), { recursive: true });
  await writeFile(join(data, 'cas/new/command-0.json'), '{}');
  await dropEmptyEntities(data);
  expect(await readdir(join(data, 'cas'))).toEqual(['new']);
});

test('contacts that cannot be moved away do not stop the start', async () => {
  await heardOf(101);
  await rm(join(data, '.tmp'), { recursive: true });
  await prepareData(data, { publishes: true, suspends: false }, new AbortController().signal);
  expect(await readdir(join(data, 'status'))).toHaveLength(101);
});

test.each([
  [['keys', 'signers', 'properties/main'], true],
  [['keys', 'signers', 'properties/main', 'ca_objects'], false],
  [['signers', 'properties/main'], false],
  [[], false],
])('data with only %j is that of deleted CAs: %s', async (stores, isDeleted) => {
  for (const store of stores) await mkdir(join(data, store, 'one'), { recursive: true });
  expect(await hasDeletedAllCas(data)).toBe(isDeleted);
});
