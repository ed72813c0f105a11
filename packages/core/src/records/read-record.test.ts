import { expect, test } from '@jest/globals';
import { readRecord } from './read-record.ts';
import { clusterSchema } from './stored-records.ts';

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
