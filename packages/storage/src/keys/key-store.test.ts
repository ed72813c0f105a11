import { expect, test } from '@jest/globals';
import { type Ip, rootOnly } from '@krillmanager/core';
import { newKey } from '@krillmanager/krill-data/testing/sample-keys';
import { FakeHostFiles } from '@krillmanager/testkit/fakes/fake-host-files';
import { storeKeptKeys, storeKeys } from './collect-keys.ts';
import { keyStore } from './key-store.ts';
import { takeOverKeys } from './take-over-keys.ts';

const [key, otherKey] = [newKey(), newKey()];

async function nodeWith(brickFiles: Record<string, string> = {}) {
  const [local, brick] = [new FakeHostFiles(), new FakeHostFiles()];
  for (const [path, text] of Object.entries(brickFiles)) await brick.write(path, text, rootOnly);
  const store = keyStore(local, 'cluster');
  return { local, brick, store, file: `${store.directory}/${key.id}` };
}

test('only intact keys are stored, for root alone, and for their own cluster', async () => {
  const { local, brick, store, file } = await nodeWith({
    [`krill/data/keys/${key.id}`]: key.text,
    [`krill/data/keys/${otherKey.id}`]: otherKey.damagedText,
    [`krill/data/keys/.${key.id}.temporary`]: '',
  });
  expect(await storeKeys(store, brick, 'new')).toEqual([otherKey.id]);
  expect([await store.list(), await store.read(key.id)]).toEqual([[key.id], key.text]);
  expect([local.directories.get(store.directory)?.mode, local.files.get(file)?.access]).toEqual([
    0o700,
    rootOnly,
  ]);
  expect(await keyStore(local, 'next-cluster').list()).toEqual([]);
});

test('an intact key is never overwritten, not even by another text of it', async () => {
  const { store } = await nodeWith();
  const results = [];
  for (const text of [key.text, key.damagedText, otherKey.text, '', `${key.text}\n`])
    results.push(await store.offer(key.id, text));
  expect([results, await store.read(key.id)]).toEqual([
    [true, false, false, false, true],
    key.text,
  ]);
});

test('a damaged key is not given out, and is set aside when it is stored again', async () => {
  const { local, brick, store, file } = await nodeWith({ [`krill/data/keys/${key.id}`]: key.text });
  await local.write(file, key.damagedText, rootOnly);
  expect(await store.read(key.id)).toBeNull();
  await storeKeys(store, brick, 'all');
  expect([await store.read(key.id), await store.list()]).toEqual([key.text, [key.id]]);
  expect(await local.read(`${file}.damaged`)).toBe(key.damagedText);
});

test.each([
  `repair.20200101-000000/krill/data/keys/${key.id}`,
  `repair.20200102-000000/krill/data-20191201T000000Z/keys/${key.id}.~1~`,
  `krill_data_keys_${key.id}.20200101-000000`,
])('the key that 1.5.0 or 1.6.0 has saved as %s is taken in', async (name) => {
  const { brick, store } = await nodeWith({
    [`.glusterfs/krillmanager-damaged/${name}`]: key.text,
    [`.glusterfs/krillmanager-damaged/krill_data_keys_${key.id}.20190101-000000`]: key.damagedText,
  });
  await storeKeptKeys(store, brick);
  expect(await store.read(key.id)).toBe(key.text);
});

test.each([
  ['has stored all its keys', true, false, [key.id]],
  ['has no data brick', false, false, undefined],
  ['has a full disk', true, true, undefined],
])(
  'a node that %s tells the other to drop: %s %s %j',
  async (_how, hasDataBrick, isFull, dropped) => {
    const { local, store } = await nodeWith();
    if (isFull) local.write = () => Promise.reject(new Error('ENOSPC'));
    let droppedIds: readonly string[] | undefined;
    const ports = {
      openStore: async () => store,
      hasDataBrick: async () => hasDataBrick,
      listOn: async () => [key.id],
      fetchFrom: async () => new Map([[key.id, key.text]]),
      dropOn: async (_node: Ip, ids: readonly string[]) => {
        droppedIds = ids;
      },
    };
    await takeOverKeys(ports, '10.0.0.2' as Ip).catch(() => undefined);
    expect([droppedIds, await store.list()]).toEqual([dropped, dropped ?? []]);
  },
);
