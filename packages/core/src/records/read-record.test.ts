import { expect, test } from '@jest/globals';
import { field, recordOf } from '../base/record-schema.ts';
import { clusterSchema } from '../status/cluster-record.ts';
import { damagedRecord, readRecord } from './read-record.ts';

const read = (text: string | null) =>
  readRecord({ read: async () => text }, 'a.json', clusterSchema);

test('a record stays as it is, with the fields of a later release', async () => {
  const text = '{"later":[1],"epoch":1,"id":"c"}';
  expect(JSON.stringify(await read(text))).toBe(text);
  expect(await read(null)).toBeNull();
});

test('an invalid optional field is dropped or replaced at any depth, and unknown fields stay', () => {
  const part = recordOf(() => ({
    age: field.orUnknown(field.number),
    isDue: field.flag.optional().catch(true),
  }));
  const { parse } = recordOf(() => ({ parts: field.record(part).array() }));
  const parts = [{ later: { a: 1 }, age: '3', isDue: 'no' }, { isDue: false, age: 3 }, {}];
  expect(parse({ parts })).toStrictEqual({
    parts: [{ later: { a: 1 }, isDue: true }, { isDue: false, age: 3 }, {}],
  });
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
