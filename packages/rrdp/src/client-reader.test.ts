import { createHash, randomUUID } from 'node:crypto';
import { expect, test } from '@jest/globals';
import { readManifests } from './client-reader.ts';
import { manifest } from './testing/manifest.ts';

const session = randomUUID();
const uri = 'rsync://rsync.example.net/repo/a.mft';
const text = [
  `<snapshot xmlns="http://www.ripe.net/rpki/rrdp" version="1" session_id="${session}" serial="3">`,
  `<publish uri="${uri}">${manifest('20261224180000Z').toString('base64')}</publish>`,
  `<publish uri="rsync://rsync.example.net/repo/a.roa">AAAA</publish>`,
  '</snapshot>',
].join('\n');
const hash = createHash('sha256').update(text).digest('hex');
const read = (promised = hash, most = 10_000) => {
  const chunks = [text.slice(0, 300), text.slice(300)].map((part) => Buffer.from(part));
  const notified = { session, serial: 3, snapshot: { hash: promised } };
  return readManifests(ReadableStream.from(chunks), notified, most);
};

test('the manifests of a snapshot are read with their times', async () => {
  const thisUpdate = Date.parse('2026-01-01') / 1000;
  const nextUpdate = Date.parse('2026-12-24T18:00:00Z') / 1000;
  expect(await read()).toEqual({
    isComplete: true,
    manifests: [{ uri, thisUpdate, nextUpdate }],
  });
});

test('a large snapshot is read in part', async () => {
  expect(await read(hash, 10)).toEqual({ isComplete: false, manifests: [] });
});

test('a snapshot other than the promised one is refused', async () => {
  await expect(read('00')).rejects.toThrow('does not have the hash');
});
