import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { openSettings } from '@krillmanager/core';
import { put, repository, root } from '../testing/krill-data.ts';
import { compareData, describeChange } from './compare-data.ts';

const settings = openSettings({
  domains: { krill: 'k.test', rrdp: 'r.test', rsync: 's.test' },
  krill: { mode: 'own', ca: 'ca' },
  tls: { mode: 'private' },
  nodes: ['10.0.0.1'],
  release: '1',
});
const opened = (version: string | null = null) => ({
  ...{ data: join(root, 'old'), trustAnchor: '', krillVersion: version },
  madeAtMs: 0,
});

test('the change lists the objects that come back and those that disappear', async () => {
  await put('old');
  const present = { 'pubd_objects/0/snapshot.json': repository({ b: '', c: '', d: '' }) };
  await put('volume/krill/data', present);
  const compared = await compareData(opened(), settings, join(root, 'volume'));
  expect(compared).toMatchObject({ objects: 2, added: 1, removed: 2 });
});

test('data that does not fit this cluster is refused', async () => {
  await put('old');
  const compare = (mode: object) => compareData(opened(), { ...settings, ...mode }, root);
  const elsewhere = { krill: { mode: 'third-party', ca: 'ca' } };
  await expect(compare(elsewhere)).rejects.toThrow('third party');
  await put('old', { 'pubd_objects/0/snapshot.json': repository({}, 'other.test') });
  await expect(compare({})).rejects.toThrow('https://other.test/rrdp/');
});

test('damaged data can be replaced', async () => {
  await put('old');
  await put('volume/krill/data');
  await writeFile(join(root, 'volume/krill/data/pubd_objects/0/snapshot.json'), '{"revi');
  const change = await compareData(opened(), settings, join(root, 'volume'));
  expect(describeChange(change).join()).toContain('the present data cannot be read');
});
