import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryDirectory } from '@krillmanager/testkit/temporary-directory';
import { layout } from './layout.ts';
import { dropStrayLocks } from './store-lock.ts';

test("more than 1,000 stray locks are removed, but not a CA's or the store's", async () => {
  const data = temporaryDirectory();
  const locks = join(data, layout.locks, layout.cas);
  mkdirSync(join(data, layout.cas, 'real'), { recursive: true });
  writeFileSync(join(data, layout.cas, 'real/command-0.json'), '{}');
  mkdirSync(join(locks, 'real'), { recursive: true });
  writeFileSync(join(locks, 'lockfile.lock'), '');
  for (let number = 0; number < 1000; number++) mkdirSync(join(locks, `stray-${number}`));
  expect(await dropStrayLocks(data)).toBe(0);
  mkdirSync(join(locks, 'one-more'));
  expect(await dropStrayLocks(data)).toBe(1001);
  expect(readdirSync(locks).toSorted()).toEqual(['lockfile.lock', 'real']);
});
