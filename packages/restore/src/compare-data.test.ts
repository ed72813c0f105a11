import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { openSettings } from '@krillmanager/core';
import { openKrillData } from '@krillmanager/krill-data';
import { repository } from '@krillmanager/krill-data/testing/sample-data';
import { put, root } from '@krillmanager/krill-data/testing/test-directory';
import { compareData, describeChange } from './compare-data.ts';

const settings = openSettings({
  domains: { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'private' },
  nodes: ['10.0.0.1'],
  release: '1',
});
const opened = () => ({ data: join(root, 'old'), trustAnchor: '', madeAtMs: 0 });
const cluster = () => openKrillData(join(root, 'volume'), undefined as never);

test('the change lists the objects that come back and those that disappear', async () => {
  await put('old');
  const current = { 'pubd_objects/0/snapshot.json': repository({ b: '', c: '', d: '' }) };
  await put('volume/krill/data', current);
  const compared = await compareData(opened(), settings, cluster());
  expect(compared).toMatchObject({ objects: 2, added: 1, removed: 2 });
  expect(compared).toMatchObject({ addedObjects: ['a'], removedObjects: ['c', 'd'] });
  expect(describeChange(compared).slice(2)).toEqual(['  + a', '  - c', '  - d']);
});

async function linesFor(uris: readonly string[]): Promise<readonly string[]> {
  const objects = Object.fromEntries(uris.map((uri) => [uri, '']));
  await put('old', { 'pubd_objects/0/snapshot.json': repository(objects) });
  return describeChange(await compareData(opened(), settings, cluster())).slice(2);
}

test.each([
  [
    'ca/0/31302e302e302e302f32342d3234203d3e203634393939.roa',
    'ROA 10.0.0.0/24-24 => 64999 in ca/0/',
  ],
  ['ca/0/AS64999.roa', 'ca/0/AS64999.roa'],
  ['ca/0/1b5b324a.roa', 'ca/0/1b5b324a.roa'],
  ['ca/0/\u001b[2J.cer', 'ca/0/ [2J.cer'],
])('%j is shown as %s', async (uri, words) => {
  expect(await linesFor([uri])).toEqual([`  + ${words}`]);
});

test('a long list of objects is cut', async () => {
  const lines = await linesFor(Array.from({ length: 10_000 }, (_, at) => `${at}.cer`));
  expect(lines.slice(8)).toEqual(['  + and 9992 more; --dry-run --json lists all']);
});

test('data that does not fit this cluster is refused', async () => {
  await put('old');
  const compare = (mode: object) => compareData(opened(), { ...settings, ...mode }, cluster());
  const elsewhere = { krill: { mode: 'third-party', ca: 'ca' } };
  await expect(compare(elsewhere)).rejects.toThrow('third party');
  await put('old', { 'pubd_objects/0/snapshot.json': repository({}, 'other.test') });
  await expect(compare({})).rejects.toThrow('https://other.test/rrdp/');
});

test('damaged data can be replaced', async () => {
  await put('old');
  await put('volume/krill/data');
  await writeFile(join(root, 'volume/krill/data/pubd_objects/0/snapshot.json'), '{"revi');
  const change = await compareData(opened(), settings, cluster());
  expect(describeChange(change).join()).toContain('the present data cannot be read');
});
