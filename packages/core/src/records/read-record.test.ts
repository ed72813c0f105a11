import { expect, test } from '@jest/globals';
import { clusterSchema } from '../status/cluster-record.ts';
import { damagedRecord, readRecord } from './read-record.ts';

const read = (text: string | null) =>
  readRecord({ read: async () => text }, 'a.json', clusterSchema);

test('a record stays as it is, with the fields of a later release', async () => {
  const text = '{"later":[1],"epoch":1,"id":"c"}';
  expect(JSON.stringify(await read(text))).toBe(text);
  expect(await read(null)).toBeNull();
});

test.each(['', '{"id":', 'null', '[]', '{"id":"c"}', '{"id":"c","epoch":"1"}'])(
  '%j is damaged, and not missing',
  async (text) => {
    await expect(read(text)).rejects.toMatchObject({
      message: '/var/lib/krillmanager/volume/a.json is damaged',
      hint: expect.stringContaining('backup'),
    });
  },
);

test('a damaged record is recognised by the type of its error, and not by a message', async () => {
  const cause = await read('{').catch((error: unknown) => error);
  const what = '/var/lib/krillmanager/volume/a.json is damaged';
  expect(damagedRecord(new Error('other words', { cause }))).toMatchObject({
    code: 'record-damaged',
    what,
  });
  expect(damagedRecord(new Error(what))).toBeNull();
});
