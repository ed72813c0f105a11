import { writeFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { findDamage, findEmptyFiles } from './empty-files.ts';
import { put, root } from './testing/test-directory.ts';

test('the search on the volume skips old commands, and that of a backup does not', async () => {
  const command = (number: number) => `cas/ca/command-${number}.json`;
  await put('data', { [command(5000)]: {} });
  for (const number of [0, 7, 4999]) writeFileSync(`${root}/data/${command(number)}`, '');
  expect(await findEmptyFiles(`${root}/data`)).toEqual([command(0), command(4999)]);
  expect(await findDamage(`${root}/data`)).toBe(`${command(0)} and 2 more are empty`);
});
