import { mkdir, writeFile } from 'node:fs/promises';
import { expect, test } from '@jest/globals';
import { onVolume } from '@krillmanager/core';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { listUnequalKeys } from './key-ports.ts';

test('a key is unequal if the store lacks it, or has other bytes under its name', async () => {
  const [brick, store] = [temporaryDirectory(), temporaryDirectory()];
  const keys = `${brick}/${onVolume.krillKeys}`;
  await mkdir(keys, { recursive: true });
  for (const name of ['A', 'B', 'C']) await writeFile(`${keys}/${name}`, name);
  for (const [name, text] of Object.entries({ A: 'A', B: 'C', D: 'D' }))
    await writeFile(`${store}/${name}`, text);
  expect((await listUnequalKeys(brick, store)).toSorted()).toEqual(['B', 'C']);
  expect(await listUnequalKeys(brick, `${store}/missing`)).toHaveLength(3);
});
