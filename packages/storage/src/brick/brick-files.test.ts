import { Readable } from 'node:stream';
import { expect, test } from '@jest/globals';
import { parseListing, replaceFromOthers } from './brick-files.ts';

const [id, hash] = ['a'.repeat(32), 'b'.repeat(64)];
const listed = `# file: krill/a b\ntrusted.gfid=0x${id}\n\n${hash}  ./krill/a b\n`;

test('a listing has the id and the hash of each file', async () => {
  const listing = await parseListing(Readable.from([`${listed}end\n`]));
  expect([...listing]).toEqual([['krill/a b', `${id} ${hash}`]]);
});

test('a file without a GFID is not listed', async () => {
  expect((await parseListing(Readable.from([`${hash}  ./a\nend\n`]))).size).toBe(0);
});

test('a listing that breaks off is no listing of fewer files', async () => {
  await expect(parseListing(Readable.from([listed]))).rejects.toThrow('not complete');
});

test.each(['../etc/passwd', 'a/../../b', '/etc/passwd', '.glusterfs/indices'])(
  'another node cannot have %s replaced',
  async (path) => {
    const places = { brick: '/nonexistent/brick', volume: '/nonexistent/volume' };
    await expect(replaceFromOthers(path, `${id} ${hash}`, places)).rejects.toThrow('no file of');
  },
);
