import { expect, test } from '@jest/globals';
import { findLostCas } from './cas.ts';
import { caObjects } from './testing/sample-data.ts';
import { put, root } from './testing/test-directory.ts';

test('objects without their CA are found, but not what a Krill before 0.14 has left of a deleted one', async () => {
  await put('.');
  await put('.', {
    'ca_objects/plain.json': caObjects(),
    'ca_objects/ours.json': { ...caObjects(), ca_version: 3 },
  });
  expect(await findLostCas(root, Date.parse('2026-12-03'))).toEqual(['ours', 'plain']);
  expect(await findLostCas(root, Date.parse('2027-12-03'))).toEqual(['ours']);
});
